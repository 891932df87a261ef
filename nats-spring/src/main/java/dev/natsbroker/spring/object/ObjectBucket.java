package dev.natsbroker.spring.object;

import dev.natsbroker.spring.NatsException;
import io.nats.client.api.ObjectInfo;
import io.nats.client.api.ObjectMeta;
import io.nats.client.api.ObjectStoreStatus;
import io.nats.client.api.ObjectStoreWatchOption;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.Resource;
import org.springframework.core.io.WritableResource;

/**
 * An object store bucket: named objects of any size, stored in chunks. Thread-safe; calls block until the server responds and throw a
 * {@link NatsException} that names the store and object.
 *
 * @since 0.1.0
 */
public interface ObjectBucket {
    /** Name of the store. */
    String getName();

    /** Stores the content of a resource, replacing any object of that name. Concurrent readers get the old object or an error, never a mixture. */
    ObjectInfo put(String objectName, Resource content);

    /** Stores the content of an input stream, and closes the stream; see {@link #put(String, Resource)}. */
    ObjectInfo put(String objectName, InputStream content);

    /** Stores a byte array; see {@link #put(String, Resource)}. */
    ObjectInfo put(String objectName, byte[] content);

    /** Stores the content of an input stream with a description, headers, metadata or a custom chunk size, and closes the stream. */
    ObjectInfo put(ObjectMeta meta, InputStream content);

    /**
     * Returns the object as a resource, which may not exist (see {@link Resource#exists()}). Its input streams read chunk by chunk and fail at
     * the end with a {@link DamagedObjectException} if the digest does not match. Follows links. Written content replaces the object when the
     * output stream is closed.
     */
    WritableResource get(String objectName);

    /** Returns an object's metadata; null if the object does not exist. */
    @Nullable
    ObjectInfo info(String objectName);

    /** Lists all objects that are not deleted, including links. */
    List<ObjectInfo> list();

    /** Deletes an object; returns whether it existed. */
    boolean delete(String objectName);

    /**
     * Renames an object; its content is not moved.
     *
     * @throws ObjectNotFoundException if there is none
     * @throws ObjectExistsException if the new name is taken
     */
    ObjectInfo rename(String objectName, String newName);

    /** Replaces an object's name, description and headers; see {@link #rename}. The metadata map cannot be changed (jnats). */
    ObjectInfo updateMeta(String objectName, ObjectMeta meta);

    /**
     * Creates {@code linkName} as a link to an object in this store or another.
     *
     * @throws ObjectExistsException if the name is taken by an object that is not a link
     */
    ObjectInfo link(String linkName, ObjectInfo target);

    /** Creates {@code linkName} as a link to a whole store; such a link has no content. */
    ObjectInfo linkBucket(String linkName, String targetBucket);

    /**
     * Delivers the metadata of each object and then every change, including deletions, one at a time until the handle is closed. Resumes after
     * the last change following a connection loss or server outage.
     */
    ObjectWatch watch(Consumer<ObjectInfo> watcher, ObjectStoreWatchOption... options);

    /** Seals the store, which makes it permanently read-only. */
    ObjectStoreStatus seal();

    /** Size and configuration of the store. */
    ObjectStoreStatus status();
}
