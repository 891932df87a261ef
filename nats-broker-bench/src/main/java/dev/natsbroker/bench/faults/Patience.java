package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.time.Duration;

/** Waits and retries. The timeout is long enough to distinguish "never" from "slowly" on a busy machine. */
final class Patience {
    static final Duration LIMIT = Duration.ofMinutes(3);

    /** An operation that fails until the cluster is ready for it. */
    interface Attempt<T> {
        T run() throws IOException;
    }

    private Patience() {}

    /** The result of the first attempt that succeeds. */
    static <T> T retry(String what, Attempt<T> attempt) {
        long end = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            try {
                return attempt.run();
            } catch (IOException e) {
                if (System.nanoTime() - end > 0) {
                    throw new IllegalStateException(
                            "Waited " + LIMIT.toSeconds() + " s in vain for " + what + ": " + e.getMessage(), e);
                }
                pause(200);
            }
        }
    }

    static void await(String what, Attempt<Boolean> condition) {
        retry(what, () -> {
            if (!condition.run()) {
                throw new IOException("see the logs of the servers");
            }
            return true;
        });
    }

    static void pause(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The round was interrupted", e);
        }
    }
}
