package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.FairExecutor;
import java.util.concurrent.Executor;

/**
 * Runs the checks that are too slow for an event loop, for all ports and across reloads. A password hash takes as long as hundreds of signatures,
 * so the two have separate threads. Thread-safe.
 */
public record LoginChecks(FairExecutor signatures, PasswordChecks passwords) {
    /** The account in whose turns a login is checked if it names none that the server knows. */
    public static final String NO_ACCOUNT = "";

    /** Checks on the calling thread, where no server runs. */
    public static LoginChecks direct(BrokerClock clock) {
        return new LoginChecks(new FairExecutor(Runnable::run), new PasswordChecks(Runnable::run, 1, clock));
    }

    /** Signs and verifies for one login in the turns of an account, until it is abandoned. */
    public Executor signaturesOf(String account, LoginAttempt attempt) {
        return task -> signatures.of(account).execute(() -> {
            if (!attempt.isAbandoned()) {
                task.run();
            }
        });
    }
}
