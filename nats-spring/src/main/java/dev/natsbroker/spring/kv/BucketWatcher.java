package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;

/**
 * Callback for the changes of a bucket. Invoked for one change at a time, in order, on a client library thread; it may block.
 *
 * @param <T> type of the bucket's values
 * @since 0.1.0
 */
@FunctionalInterface
public interface BucketWatcher<T> {
    /** Called for each change. Exceptions are passed to {@link #onError}. */
    void onEntry(BucketEntry<T> entry);

    /** Called once, after all entries that existed at the start of the watch have been delivered. */
    default void onCurrent() {}

    /** Called when a value cannot be decoded, {@link #onEntry} throws, or the watch cannot resume. The watch keeps retrying. */
    default void onError(NatsException error) {
        OneLineLogger.of(BucketWatcher.class).error("Watch of a bucket: {}", error.getMessage(), error);
    }
}
