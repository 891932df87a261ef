package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsException;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.KeyValueStatus;
import java.util.List;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Operations for accessing and managing key-value buckets. Thread-safe; calls block until the server responds.
 *
 * @since 0.1.0
 */
public interface KeyValueOperations {
    /**
     * Returns a typed view of a bucket. Does not contact the server: a missing bucket is detected by the first operation.
     *
     * @throws NatsException if the name is not a valid bucket name
     */
    <T> KeyValueBucket<T> bucket(String name, Class<T> type);

    /** Returns a view of a bucket with a generic value type; see {@link #bucket(String, Class)}. */
    <T> KeyValueBucket<T> bucket(String name, ParameterizedTypeReference<T> type);

    /**
     * Creates the bucket, or updates it to the given configuration.
     *
     * @throws NatsException if the server rejects the request, e.g. because an immutable setting differs
     */
    KeyValueStatus createOrUpdate(KeyValueConfiguration configuration);

    /**
     * Creates the bucket if it is missing, with 3 replicas in a JetStream cluster that can place them and 1 otherwise, ignoring the configured
     * number. An existing bucket is left unchanged. The default implementation calls {@link #createOrUpdate}.
     *
     * @throws NatsException if the server rejects the request, or required servers are offline
     */
    default void createWithDefaultReplicas(KeyValueConfiguration configuration) {
        createOrUpdate(configuration);
    }

    /** Deletes a bucket and its contents; returns whether it existed. */
    boolean deleteBucket(String name);

    /** Names of the account's buckets. */
    List<String> bucketNames();
}
