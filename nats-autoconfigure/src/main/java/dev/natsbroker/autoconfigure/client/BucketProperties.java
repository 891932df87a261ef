package dev.natsbroker.autoconfigure.client;

import io.nats.client.api.StorageType;
import java.time.Duration;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

/**
 * A declared key-value or object store bucket. Unset options are left to the server.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class BucketProperties {
    /** Description of the bucket. */
    private @Nullable String description;

    /** Storage type. */
    private StorageType storage = StorageType.File;

    /** Number of replicas. Defaults to 3 in a cluster that can place them, otherwise 1. */
    private @Nullable Integer replicas;

    /** Number of revisions kept for each key. For key-value buckets only. */
    private int history = 1;

    /** Maximum age of a value. */
    private @Nullable Duration timeToLive;

    /** Time to live of limit markers. Setting it enables per-key TTLs. For key-value buckets only. */
    private @Nullable Duration limitMarker;

    /** Maximum size of the bucket. */
    private @Nullable DataSize maxBytes;

    /** Maximum size of a value. For key-value buckets only. */
    private @Nullable DataSize maxValueSize;

    /** Whether to compress values. */
    private boolean compression = false;

    public @Nullable String getDescription() {
        return description;
    }

    public void setDescription(@Nullable String description) {
        this.description = description;
    }

    public StorageType getStorage() {
        return storage;
    }

    public void setStorage(StorageType storage) {
        this.storage = storage;
    }

    public int getReplicas() {
        return replicas == null ? 1 : replicas;
    }

    boolean hasReplicas() {
        return replicas != null;
    }

    public void setReplicas(int replicas) {
        this.replicas = replicas;
    }

    public int getHistory() {
        return history;
    }

    public void setHistory(int history) {
        this.history = history;
    }

    public @Nullable Duration getTimeToLive() {
        return timeToLive;
    }

    public void setTimeToLive(@Nullable Duration timeToLive) {
        this.timeToLive = timeToLive;
    }

    public @Nullable Duration getLimitMarker() {
        return limitMarker;
    }

    public void setLimitMarker(@Nullable Duration limitMarker) {
        this.limitMarker = limitMarker;
    }

    public @Nullable DataSize getMaxBytes() {
        return maxBytes;
    }

    public void setMaxBytes(@Nullable DataSize maxBytes) {
        this.maxBytes = maxBytes;
    }

    public @Nullable DataSize getMaxValueSize() {
        return maxValueSize;
    }

    public void setMaxValueSize(@Nullable DataSize maxValueSize) {
        this.maxValueSize = maxValueSize;
    }

    public boolean isCompression() {
        return compression;
    }

    public void setCompression(boolean compression) {
        this.compression = compression;
    }
}
