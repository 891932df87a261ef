package dev.natsbroker.broker.config;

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
        if (rate <= 0 && rate != UNLIMITED) {
            throw new IllegalArgumentException(name + " is " + rate + "; use a positive number, or -1 for no limit");
        }
    }
}
