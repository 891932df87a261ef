package dev.natsbroker.spring.object;

import dev.natsbroker.spring.NatsException;
import io.nats.client.api.ObjectStoreConfiguration;
import io.nats.client.api.ObjectStoreStatus;
import java.util.List;

/**
 * Operations for accessing and managing object stores. Thread-safe; calls block until the server responds.
 *
 * @since 0.1.0
 */
public interface ObjectStoreOperations {
    /**
     * Returns the object store with the given name. Does not contact the server: a missing store is detected by the first operation.
     *
     * @throws NatsException if the name is not a valid store name
     */
    ObjectBucket bucket(String name);

    /**
     * Creates the store, or updates it to the given configuration.
     *
     * @throws NatsException if the server rejects the request, e.g. because an immutable setting differs
     */
    ObjectStoreStatus createOrUpdate(ObjectStoreConfiguration configuration);

    /** Deletes a store and its contents; returns whether it existed. */
    boolean deleteBucket(String name);

    /** Names of the account's object stores. */
    List<String> bucketNames();
}
