package dev.natsbroker.broker.config;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * How fast a user or an account may publish on one server; -1 means unlimited.
 *
 * @param msgsPerSecond messages per second
 * @param bytesPerSecond bytes of headers and payload per second
 */
public record PublishRate(long msgsPerSecond, long bytesPerSecond) {
    /** The value that means unlimited. */
    public static final long UNLIMITED = -1;

    /** No limit. */
    public static final PublishRate NONE = new PublishRate(UNLIMITED, UNLIMITED);

    /** Checks that each rate is positive or unlimited. */
    public PublishRate {
        requireValid("msgs_per_second", msgsPerSecond);
        requireValid("bytes_per_second", bytesPerSecond);
    }

    private static void requireValid(String name, long rate) {
        String problem = problemOf(name, rate);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /**
     * Returns why a rate is invalid; null if it is valid.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public static @Nullable String problemOf(String name, long rate) {
        return rate > 0 || rate == UNLIMITED
                ? null
                : name + " is " + rate + "; use a positive number, or -1 for no limit";
    }
}
