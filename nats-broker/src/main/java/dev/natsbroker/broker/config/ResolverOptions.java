package dev.natsbroker.broker.config;

import java.nio.file.Path;
import java.time.Duration;

/**
 * Where the tokens of accounts are kept that operators send to the running server.
 *
 * @param directory a file for each account
 * @param allowDelete whether operators may delete accounts
 * @param hardDelete whether the files of deleted accounts are removed, instead of renamed
 * @param interval how often other servers are asked for the tokens that this one has missed
 */
public record ResolverOptions(Path directory, boolean allowDelete, boolean hardDelete, Duration interval) {
    /** The interval if none is configured. */
    public static final Duration DEFAULT_INTERVAL = Duration.ofMinutes(1);

    /** @throws IllegalArgumentException if the interval is not positive */
    public ResolverOptions {
        if (interval.isNegative() || interval.isZero()) {
            throw new IllegalArgumentException(
                    "the interval of the resolver is " + interval + "; give a positive duration");
        }
    }

    /** With the default interval. */
    public ResolverOptions(Path directory, boolean allowDelete, boolean hardDelete) {
        this(directory, allowDelete, hardDelete, DEFAULT_INTERVAL);
    }
}
