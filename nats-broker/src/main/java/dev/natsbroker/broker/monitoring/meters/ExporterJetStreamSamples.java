package dev.natsbroker.broker.monitoring.meters;

import static dev.natsbroker.broker.monitoring.meters.ExporterSamples.text;

import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** {@code /jsz} as prometheus-nats-exporter turns it into metrics with {@code -jsz=all}. Used by one thread. */
final class ExporterJetStreamSamples {
    // The metric names, with the JSON fields of their values.
    private static final Map<String, String> OF_SERVER = Map.of(
            "server_total_streams", "/streams",
            "server_total_consumers", "/consumers",
            "server_total_messages", "/messages",
            "server_total_message_bytes", "/bytes",
            "server_max_memory", "/config/max_memory",
            "server_max_storage", "/config/max_storage");
    private static final Map<String, String> OF_ACCOUNT = Map.of(
            "account_max_memory", "/reserved_memory",
            "account_max_storage", "/reserved_storage",
            "account_memory_used", "/memory",
            "account_storage_used", "/storage");
    private static final Map<String, String> OF_STREAM = Map.of(
            "stream_total_messages", "/state/messages",
            "stream_total_bytes", "/state/bytes",
            "stream_first_seq", "/state/first_seq",
            "stream_last_seq", "/state/last_seq",
            "stream_consumer_count", "/state/consumer_count",
            "stream_subject_count", "/state/num_subjects",
            "stream_limit_bytes", "/config/max_bytes",
            "stream_limit_messages", "/config/max_msgs");
    private static final Map<String, String> OF_CONSUMER = Map.of(
            "consumer_delivered_consumer_seq", "/delivered/consumer_seq",
            "consumer_delivered_stream_seq", "/delivered/stream_seq",
            "consumer_ack_floor_consumer_seq", "/ack_floor/consumer_seq",
            "consumer_ack_floor_stream_seq", "/ack_floor/stream_seq",
            "consumer_num_ack_pending", "/num_ack_pending",
            "consumer_num_redelivered", "/num_redelivered",
            "consumer_num_waiting", "/num_waiting",
            "consumer_num_pending", "/num_pending");

    private static final double MILLIS_PER_SECOND = 1e3;

    private final String prefix;
    private final String serverName;
    private final Map<Series, Double> samples;

    /** @param samples receives the samples */
    ExporterJetStreamSamples(String prefix, String serverName, Map<Series, Double> samples) {
        this.prefix = prefix;
        this.serverName = serverName;
        this.samples = samples;
    }

    void add(JsonNode jsz, Tags server) {
        JsonNode meta = jsz.path("meta_cluster");
        Tags labels = server.and(
                        "server_name",
                        serverName,
                        "cluster",
                        text(meta, "name"),
                        "domain",
                        text(jsz.path("config"), "domain"))
                .and(leader("meta", meta));
        add("server_jetstream_disabled", labels, jsz.path("disabled").asBoolean(false) ? 1 : 0);
        addAll(OF_SERVER, labels, jsz);
        jsz.path("account_details").forEach(account -> addAccount(account, labels));
    }

    private void addAccount(JsonNode account, Tags server) {
        String name = text(account, "name");
        Tags labels = server.and("account", name, "account_name", name, "account_id", text(account, "id"));
        addAll(OF_ACCOUNT, labels, account);
        account.path("stream_detail").forEach(stream -> addStream(stream, labels));
    }

    private void addStream(JsonNode stream, Tags account) {
        Tags labels = account.and(
                        "stream_name", text(stream, "name"), "stream_raft_group", text(stream, "stream_raft_group"))
                .and(leader("stream", stream.path("cluster")));
        addAll(OF_STREAM, labels, stream);
        if (stream.has("mirror")) {
            addOrigin("mirror", stream.path("mirror"), labels);
        }
        stream.path("sources").forEach(source -> addOrigin("source", source, labels));
        stream.path("consumer_detail").forEach(consumer -> addConsumer(consumer, labels));
    }

    private void addOrigin(String kind, JsonNode origin, Tags stream) {
        JsonNode external = origin.path("external");
        Tags labels = stream.and(
                kind + "_name",
                text(origin, "name"),
                kind + "_api",
                text(external, "api"),
                kind + "_deliver",
                text(external, "deliver"));
        add("stream_" + kind + "_lag", labels, origin.path("lag").asDouble(0));
        add(
                "stream_" + kind + "_active_duration_ns",
                labels,
                origin.path("active").asDouble(0));
    }

    private void addConsumer(JsonNode consumer, Tags stream) {
        Tags labels = stream.and(
                        "consumer_name",
                        text(consumer, "name"),
                        "consumer_desc",
                        text(consumer.path("config"), "description"))
                .and(leader("consumer", consumer.path("cluster")));
        addAll(OF_CONSUMER, labels, consumer);
        addAge(
                "consumer_last_delivery_seconds",
                labels,
                text(consumer.path("delivered"), "last_active"),
                text(consumer, "ts"));
        addAge(
                "consumer_last_ack_seconds",
                labels,
                text(consumer.path("ack_floor"), "last_active"),
                text(consumer, "ts"));
    }

    private void addAge(String name, Tags labels, String then, String now) {
        if (!then.isEmpty()) {
            add(
                    name,
                    labels,
                    Duration.between(Instant.parse(then), Instant.parse(now)).toMillis() / MILLIS_PER_SECOND);
        }
    }

    /** An unreplicated asset is led by this server. */
    private Tags leader(String of, JsonNode cluster) {
        String leader = text(cluster, "leader");
        boolean isHere = !cluster.isObject() || leader.equals(serverName);
        return Tags.of(of + "_leader", leader, "is_" + of + "_leader", Boolean.toString(isHere));
    }

    private void addAll(Map<String, String> metrics, Tags labels, JsonNode object) {
        metrics.forEach((name, place) -> add(name, labels, object.at(place).asDouble(0)));
    }

    private void add(String name, Tags labels, double value) {
        samples.put(new Series(prefix + '_' + name, labels), value);
    }
}
