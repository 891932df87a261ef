package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.ConsumerConfigBuilder;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.PersistMode;
import dev.natsbroker.broker.jetstream.model.PriorityPolicy;
import dev.natsbroker.broker.jetstream.model.ReplayPolicy;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StoreCompression;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigBuilder;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.JsonCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the stored definitions of usual streams and consumers without reflection, whose first use would delay a start by up to 0.2 s. A definition
 * with a nested object, or in another form than we write, is left to {@link GoJson}.
 */
final class UsualDefinitions {

    private final JsonCursor in;

    private UsualDefinitions(byte[] json) {
        in = new JsonCursor(json);
        in.beginDocument();
        in.beginObject();
    }

    /** Null if it is not usual. */
    static @Nullable StreamDefinition stream(byte[] json) {
        try {
            UsualDefinitions reader = new UsualDefinitions(json);
            return reader.end(new StreamDefinition(
                    reader.member("account").in.readText(),
                    reader.member("created").in.readTime(),
                    reader.member("config").streamConfig(),
                    ""));
        } catch (GoJsonException e) {
            return null;
        }
    }

    /** Null if it is not usual. */
    static @Nullable ConsumerDefinition consumer(byte[] json) {
        try {
            UsualDefinitions reader = new UsualDefinitions(json);
            return reader.end(new ConsumerDefinition(
                    reader.member("name").in.readText(),
                    reader.member("created").in.readTime(),
                    reader.member("config").consumerConfig()));
        } catch (GoJsonException e) {
            return null;
        }
    }

    private UsualDefinitions member(String name) {
        require(in.nextName() && in.name().equals(name));
        return this;
    }

    private <T> T end(T definition) {
        require(!in.nextName() && !in.hasMore());
        return definition;
    }

    private StreamConfig streamConfig() {
        StreamConfigBuilder config = StreamConfig.builder();
        for (in.beginObject(); in.nextName(); in.endValue()) {
            switch (in.name()) {
                case "name" -> config.name(in.readText());
                case "description" -> config.description(in.readText());
                case "subjects" -> config.subjects(list(in::readText));
                case "retention" -> config.retention(in.readConstant(RetentionPolicy.values()));
                case "max_consumers" -> config.maxConsumers(in.readLong());
                case "max_msgs" -> config.maxMsgs(in.readLong());
                case "max_bytes" -> config.maxBytes(in.readLong());
                case "max_age" -> config.maxAgeNanos(in.readLong());
                case "max_msgs_per_subject" -> config.maxMsgsPerSubject(in.readLong());
                case "max_msg_size" -> config.maxMsgSize(in.readInt32());
                case "discard" -> config.discard(in.readConstant(DiscardPolicy.values()));
                case "storage" -> config.storage(in.readConstant(StorageType.values()));
                case "num_replicas" -> config.numReplicas(in.readInt32());
                case "no_ack" -> config.noAck(in.readBoolean());
                case "duplicate_window" -> config.duplicateWindowNanos(in.readLong());
                case "compression" -> config.compression(in.readConstant(StoreCompression.values()));
                case "first_seq" -> config.firstSeq(in.readUnsigned());
                case "allow_direct" -> config.allowDirect(in.readBoolean());
                case "mirror_direct" -> config.mirrorDirect(in.readBoolean());
                case "discard_new_per_subject" -> config.discardNewPerSubject(in.readBoolean());
                case "sealed" -> config.sealed(in.readBoolean());
                case "deny_delete" -> config.denyDelete(in.readBoolean());
                case "deny_purge" -> config.denyPurge(in.readBoolean());
                case "allow_rollup_hdrs" -> config.allowRollup(in.readBoolean());
                case "consumer_limits" -> require(in.readRaw().equals("{}"));
                case "allow_msg_ttl" -> config.allowMsgTtl(in.readBoolean());
                case "subject_delete_marker_ttl" -> config.subjectDeleteMarkerTtlNanos(in.readLong());
                case "allow_msg_counter" -> config.allowMsgCounter(in.readBoolean());
                case "allow_atomic" -> config.allowAtomic(in.readBoolean());
                case "allow_msg_schedules" -> config.allowMsgSchedules(in.readBoolean());
                case "persist_mode" -> config.persistMode(in.readConstant(PersistMode.values()));
                case "allow_batched" -> config.allowBatched(in.readBoolean());
                case "metadata" -> config.metadata(metadata());
                default -> require(false);
            }
        }
        return config.build();
    }

    private ConsumerConfig consumerConfig() {
        ConsumerConfigBuilder config = ConsumerConfig.builder();
        for (in.beginObject(); in.nextName(); in.endValue()) {
            switch (in.name()) {
                case "durable_name" -> config.durableName(in.readText());
                case "name" -> config.name(in.readText());
                case "description" -> config.description(in.readText());
                case "deliver_policy" -> config.deliverPolicy(in.readConstant(DeliverPolicy.values()));
                case "opt_start_seq" -> config.optStartSeq(in.readUnsigned());
                case "opt_start_time" -> config.optStartTime(in.readTime());
                case "ack_policy" -> config.ackPolicy(in.readConstant(AckPolicy.values()));
                case "ack_wait" -> config.ackWaitNanos(in.readLong());
                case "max_deliver" -> config.maxDeliver(in.readLong());
                case "backoff" -> config.backoffNanos(list(in::readLong));
                case "filter_subject" -> config.filterSubject(in.readText());
                case "filter_subjects" -> config.filterSubjects(list(in::readText));
                case "replay_policy" -> config.replayPolicy(in.readConstant(ReplayPolicy.values()));
                case "rate_limit_bps" -> config.rateLimitBps(in.readUnsigned());
                case "sample_freq" -> config.sampleFrequency(in.readText());
                case "max_waiting" -> config.maxWaiting(in.readLong());
                case "max_ack_pending" -> config.maxAckPending(in.readLong());
                case "flow_control" -> config.flowControl(in.readBoolean());
                case "headers_only" -> config.headersOnly(in.readBoolean());
                case "max_batch" -> config.maxRequestBatch(in.readLong());
                case "max_expires" -> config.maxRequestExpiresNanos(in.readLong());
                case "max_bytes" -> config.maxRequestMaxBytes(in.readLong());
                case "deliver_subject" -> config.deliverSubject(in.readText());
                case "deliver_group" -> config.deliverGroup(in.readText());
                case "idle_heartbeat" -> config.idleHeartbeatNanos(in.readLong());
                case "inactive_threshold" -> config.inactiveThresholdNanos(in.readLong());
                case "num_replicas" -> config.numReplicas(in.readInt32());
                case "mem_storage" -> config.memoryStorage(in.readBoolean());
                case "direct" -> config.direct(in.readBoolean());
                case "sourcing" -> config.sourcing(in.readBoolean());
                case "metadata" -> config.metadata(metadata());
                case "pause_until" -> config.pauseUntil(in.readTime());
                case "priority_groups" -> config.priorityGroups(list(in::readText));
                case "priority_policy" -> config.priorityPolicy(in.readConstant(PriorityPolicy.values()));
                case "priority_timeout" -> config.priorityTimeoutNanos(in.readLong());
                default -> require(false);
            }
        }
        return config.build();
    }

    private <T> List<T> list(Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (in.beginArray(); in.nextElement(list.size()); in.endValue()) {
            list.add(element.get());
        }
        return list;
    }

    private Map<String, String> metadata() {
        Map<String, String> metadata = new HashMap<>();
        for (in.beginObject(); in.nextName(); in.endValue()) {
            metadata.put(in.name(), in.readText());
        }
        return metadata;
    }

    private static void require(boolean isUsual) {
        if (!isUsual) {
            throw new GoJsonException("not a usual definition");
        }
    }
}
