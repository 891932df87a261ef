package dev.natsbroker.broker.jetstream.model;

/**
 * The metadata entry of a stream that is the incomplete copy of a stream in another system. Such a stream is written by the migration alone: it
 * accepts no messages or consumers from clients, and delivers nothing.
 */
public final class MigrationMark {

    /** The key. Its value belongs to the migrating client. */
    public static final String KEY = "broker.migration";

    /** The value with which an update turns the copy into an ordinary stream. It is not stored. */
    public static final String COMPLETE = "complete";

    /** Why a client's request is rejected. */
    public static final String IN_PROGRESS =
            "stream is being migrated: complete `nats-server migrate`, or delete this copy";

    private MigrationMark() {}

    /** Whether a configuration has the mark. */
    public static boolean isOn(StreamConfig config) {
        return config.metadata().containsKey(KEY);
    }
}
