package dev.natsbroker.spring.reactive;

import org.springframework.core.ParameterizedTypeReference;

/**
 * Reactive access to key-value buckets. Thread-safe.
 *
 * @since 0.1.0
 */
public interface ReactiveKeyValueOperations {
    /** Returns a typed view of a bucket. */
    <T> ReactiveKeyValueBucket<T> bucket(String name, Class<T> type);

    /** Returns a view of a bucket with a generic value type. */
    <T> ReactiveKeyValueBucket<T> bucket(String name, ParameterizedTypeReference<T> type);
}
