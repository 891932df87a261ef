package dev.natsbroker.app.migrate;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Waits for conditions that servers do not announce. */
final class Polling {

    private Polling() {}

    /** Returns whether the condition was met within the limit. The longer it takes, the less often it is checked. */
    static boolean until(Duration limit, BooleanSupplier condition) {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            Duration waited = since(start);
            if (waited.compareTo(limit) >= 0) {
                return false;
            }
            sleep(waited.dividedBy(8).plusMillis(5));
        }
        return true;
    }

    static Duration since(long nanoTime) {
        return Duration.ofNanos(System.nanoTime() - nanoTime);
    }

    static void sleep(Duration time) {
        try {
            Thread.sleep(time.toMillis());
        } catch (InterruptedException e) {
            throw interrupted();
        }
    }

    static MigrationException interrupted() {
        Thread.currentThread().interrupt();
        return new MigrationException("interrupted");
    }
}
