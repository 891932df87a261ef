package dev.natsbroker.spring.reactive;

/**
 * Reactive access to object stores. Thread-safe.
 *
 * @since 0.1.0
 */
public interface ReactiveObjectStoreOperations {
    /** Returns the object store with the given name. Does not contact the server: a missing store is detected by the first operation. */
    ReactiveObjectBucket bucket(String name);
}
