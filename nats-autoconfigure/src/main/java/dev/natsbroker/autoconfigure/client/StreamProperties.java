package dev.natsbroker.autoconfigure.client;

import io.nats.client.api.DiscardPolicy;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StorageType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

/**
 * A declared stream. Unset options are left to the server.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class StreamProperties {
    /** Subjects that the stream captures. Defaults to the stream name. */
    private List<String> subjects = new ArrayList<>();

    /** Number of partitions, which can grow to a multiple. The limits of the stream apply to each. By default the stream is not partitioned. */
    private @Nullable Integer partitions;

    /** Variable of the subjects that chooses the partition, such as "customer" for "orders.{customer}.>". Defaults to the message key. */
    private @Nullable String partitionBy;

    /** Description of the stream. */
    private @Nullable String description;

    /** Retention policy. */
    private RetentionPolicy retention = RetentionPolicy.Limits;

    /** Storage type. */
    private StorageType storage = StorageType.File;

    /** Discard policy when the stream reaches a limit. */
    private DiscardPolicy discard = DiscardPolicy.Old;

    /** Number of replicas. Defaults to 3 in a cluster that can place them, otherwise 1. */
    private @Nullable Integer replicas;

    /** Maximum age of a message. */
    private @Nullable Duration maxAge;

    /** Maximum size of the stream. */
    private @Nullable DataSize maxBytes;

    /** Maximum number of messages. */
    private @Nullable Long maxMessages;

    /** Maximum number of messages per subject. */
    private @Nullable Long maxMessagesPerSubject;

    /** Maximum size of a message. */
    private @Nullable DataSize maxMessageSize;

    /** Maximum number of messages accepted per second. Has no effect on nats-server. */
    private @Nullable Long maxMessagesPerSecond;

    /** Maximum number of bytes accepted per second. Has no effect on nats-server. */
    private @Nullable DataSize maxBytesPerSecond;

    /** Subject on which the server stores the dead letters of all consumers. Has no effect on nats-server. */
    private @Nullable String deadLetterSubject;

    /** Window in which messages with the same id are deduplicated. */
    private @Nullable Duration duplicateWindow;

    /** Whether Direct Get is enabled. */
    private boolean allowDirect = true;

    /** Whether per-message TTLs are enabled. */
    private boolean allowMessageTtl = false;

    /** Whether message schedules are enabled. */
    private boolean allowMessageSchedules = false;

    /** Whether atomic batch publishing is enabled. */
    private boolean allowAtomicPublish = false;

    /** Whether fast batch publishing is enabled. */
    private boolean allowBatched = false;

    /** Whether to deny deleting messages. */
    private boolean denyDelete = false;

    /** Whether to deny purging the stream. */
    private boolean denyPurge = false;

    /** Declared consumers by durable name. */
    private Map<String, ConsumerProperties> consumers = new LinkedHashMap<>();

    public List<String> getSubjects() {
        return subjects;
    }

    public void setSubjects(List<String> subjects) {
        this.subjects = subjects;
    }

    /**
     * Returns the number of partitions.
     *
     * @since 0.5.0
     */
    public @Nullable Integer getPartitions() {
        return partitions;
    }

    /**
     * Sets the number of partitions.
     *
     * @since 0.5.0
     */
    public void setPartitions(@Nullable Integer partitions) {
        this.partitions = partitions;
    }

    /**
     * Returns the variable of the subjects that chooses the partition.
     *
     * @since 0.5.0
     */
    public @Nullable String getPartitionBy() {
        return partitionBy;
    }

    /**
     * Sets the variable of the subjects that chooses the partition.
     *
     * @since 0.5.0
     */
    public void setPartitionBy(@Nullable String partitionBy) {
        this.partitionBy = partitionBy;
    }

    public @Nullable String getDescription() {
        return description;
    }

    public void setDescription(@Nullable String description) {
        this.description = description;
    }

    public RetentionPolicy getRetention() {
        return retention;
    }

    public void setRetention(RetentionPolicy retention) {
        this.retention = retention;
    }

    public StorageType getStorage() {
        return storage;
    }

    public void setStorage(StorageType storage) {
        this.storage = storage;
    }

    public DiscardPolicy getDiscard() {
        return discard;
    }

    public void setDiscard(DiscardPolicy discard) {
        this.discard = discard;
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

    public @Nullable Duration getMaxAge() {
        return maxAge;
    }

    public void setMaxAge(@Nullable Duration maxAge) {
        this.maxAge = maxAge;
    }

    public @Nullable DataSize getMaxBytes() {
        return maxBytes;
    }

    public void setMaxBytes(@Nullable DataSize maxBytes) {
        this.maxBytes = maxBytes;
    }

    public @Nullable Long getMaxMessages() {
        return maxMessages;
    }

    public void setMaxMessages(@Nullable Long maxMessages) {
        this.maxMessages = maxMessages;
    }

    public @Nullable Long getMaxMessagesPerSubject() {
        return maxMessagesPerSubject;
    }

    public void setMaxMessagesPerSubject(@Nullable Long maxMessagesPerSubject) {
        this.maxMessagesPerSubject = maxMessagesPerSubject;
    }

    public @Nullable DataSize getMaxMessageSize() {
        return maxMessageSize;
    }

    public void setMaxMessageSize(@Nullable DataSize maxMessageSize) {
        this.maxMessageSize = maxMessageSize;
    }

    public @Nullable Long getMaxMessagesPerSecond() {
        return maxMessagesPerSecond;
    }

    public void setMaxMessagesPerSecond(@Nullable Long maxMessagesPerSecond) {
        this.maxMessagesPerSecond = maxMessagesPerSecond;
    }

    public @Nullable DataSize getMaxBytesPerSecond() {
        return maxBytesPerSecond;
    }

    public void setMaxBytesPerSecond(@Nullable DataSize maxBytesPerSecond) {
        this.maxBytesPerSecond = maxBytesPerSecond;
    }

    public @Nullable String getDeadLetterSubject() {
        return deadLetterSubject;
    }

    public void setDeadLetterSubject(@Nullable String deadLetterSubject) {
        this.deadLetterSubject = deadLetterSubject;
    }

    public @Nullable Duration getDuplicateWindow() {
        return duplicateWindow;
    }

    public void setDuplicateWindow(@Nullable Duration duplicateWindow) {
        this.duplicateWindow = duplicateWindow;
    }

    public boolean isAllowDirect() {
        return allowDirect;
    }

    public void setAllowDirect(boolean allowDirect) {
        this.allowDirect = allowDirect;
    }

    public boolean isAllowMessageTtl() {
        return allowMessageTtl;
    }

    public void setAllowMessageTtl(boolean allowMessageTtl) {
        this.allowMessageTtl = allowMessageTtl;
    }

    public boolean isAllowMessageSchedules() {
        return allowMessageSchedules;
    }

    public void setAllowMessageSchedules(boolean allowMessageSchedules) {
        this.allowMessageSchedules = allowMessageSchedules;
    }

    public boolean isAllowAtomicPublish() {
        return allowAtomicPublish;
    }

    public void setAllowAtomicPublish(boolean allowAtomicPublish) {
        this.allowAtomicPublish = allowAtomicPublish;
    }

    public boolean isAllowBatched() {
        return allowBatched;
    }

    public void setAllowBatched(boolean allowBatched) {
        this.allowBatched = allowBatched;
    }

    public boolean isDenyDelete() {
        return denyDelete;
    }

    public void setDenyDelete(boolean denyDelete) {
        this.denyDelete = denyDelete;
    }

    public boolean isDenyPurge() {
        return denyPurge;
    }

    public void setDenyPurge(boolean denyPurge) {
        this.denyPurge = denyPurge;
    }

    public Map<String, ConsumerProperties> getConsumers() {
        return consumers;
    }

    public void setConsumers(Map<String, ConsumerProperties> consumers) {
        this.consumers = consumers;
    }
}
