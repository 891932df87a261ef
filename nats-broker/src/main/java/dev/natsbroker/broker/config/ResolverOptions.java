package dev.natsbroker.broker.config;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The store for account JWTs that operators push to the running server.
 *
 * @param directory the directory, with one file for each account
 * @param allowDelete whether operators may delete accounts
 * @param hardDelete whether the files of deleted accounts are removed, instead of renamed
 * @param interval the interval at which missing JWTs are synchronized from other servers
 */
public record ResolverOptions(Path directory, boolean allowDelete, boolean hardDelete, Duration interval) {
    /** The default sync interval. */
    public static final Duration DEFAULT_INTERVAL = Duration.ofMinutes(1);

    /**
     * Validates the interval.
     *
     * @throws IllegalArgumentException if the interval is not positive
     */
    public ResolverOptions {
        if (interval.isNegative() || interval.isZero()) {
            throw new IllegalArgumentException(
                    "the interval of the resolver is " + interval + "; give a positive duration");
        }
    }
}
