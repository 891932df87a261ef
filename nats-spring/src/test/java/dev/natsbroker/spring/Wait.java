package dev.natsbroker.spring;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** How the tests of this module wait. */
public final class Wait {
    /** The one limit of all waits. It catches a hang and says nothing about speed. */
    public static final Duration LIMIT = Duration.ofSeconds(60);

    /** A timeout that is meant to run out. A test must pass even if it runs out where the server would have answered. */
    public static final Duration BRIEF = Duration.ofMillis(250);

    private Wait() {}

    /** Waits for a condition up to {@link #LIMIT}. */
    public static ConditionFactory await() {
        return Awaitility.await().atMost(LIMIT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10));
    }
}
