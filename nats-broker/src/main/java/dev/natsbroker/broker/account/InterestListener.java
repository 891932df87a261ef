package dev.natsbroker.broker.account;

import java.util.Map;

/**
 * Observes the interest of an account, in order to propagate it to another server. Called for each change in order, on the thread that makes
 * it; must not block, and must not call back into the account's interest.
 */
@FunctionalInterface
public interface InterestListener {
    /** The number of subscriptions with {@code key} has changed from {@code before} to {@code count}, which is 0 if none remain. */
    void changed(InterestKey key, int before, int count);

    /** Reports the existing interest. Called once, before any other call; {@code present} is valid only during the call. */
    default void begin(Map<InterestKey, Integer> present) {
        present.forEach((key, count) -> changed(key, 0, count));
    }
}
