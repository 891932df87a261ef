package dev.natsbroker.broker.mqtt.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.packet.PublishFlags;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;
import tools.jackson.databind.JsonNode;

/** What nats-server keeps of a session beside its record. Before 2.10 it has no streams for QoS 2. Owned by an event loop. */
public final class LegacyStore {

    private static final String UNRELEASED = "$MQTT_qos2in";
    private static final String RELEASES = "$MQTT_out";

    /** A QoS 2 message that nats-server would have passed on at its PUBREL; {@code messageId} is the same whenever it is read. */
    public record Unreleased(int packetId, String messageId, Publication message) {}

    private final StoreClient store;
    private final String unreleasedFilter;
    private final String releaseSubject;
    private final String releaseConsumer;

    /** For the session of a client id with this hash. */
    public LegacyStore(StoreClient store, String clientId, String hash) {
        this.store = store;
        this.unreleasedFilter = "$MQTT.qos2.in." + clientId + ".*";
        this.releaseSubject = "$MQTT.out.pubrel." + hash;
        this.releaseConsumer = "$MQTT_PUBREL_" + hash;
    }

    /** The sequence up to which a consumer needs no message; {@code otherwise} if it does not exist. */
    public CompletableFuture<Long> ackFloor(String consumer, long otherwise) {
        return store.call("CONSUMER.INFO." + MqttStreams.MESSAGES + '.' + consumer, null)
                .thenApply(info -> info.path(info.path("num_ack_pending").asLong() == 0 ? "delivered" : "ack_floor")
                        .path("stream_seq")
                        .asLong())
                .exceptionallyCompose(StoreException.on(
                        StoreException.Kind.NOT_FOUND, () -> CompletableFuture.completedFuture(otherwise)));
    }

    /** Runs a step for each message that awaits its PUBREL, oldest first. */
    public CompletableFuture<Void> forEachUnreleased(Function<Unreleased, CompletableFuture<Void>> step) {
        return forEach(UNRELEASED, unreleasedFilter, 0, stored -> step.apply(unreleased(stored)));
    }

    private static Unreleased unreleased(JsonNode stored) {
        String headers = headersOf(stored);
        // Newer versions append the flags of the PUBLISH as a hexadecimal digit.
        String qos = Objects.requireNonNullElse(MqttHeaders.value(headers, MqttHeaders.QOS), "");
        boolean retain = qos.length() > 1 && (Character.digit(qos.charAt(1), 16) & PublishFlags.RETAIN) != 0;
        Publication message = new Publication(
                Objects.requireNonNull(
                        MqttHeaders.value(headers, "Nmqtt-Subject"), "a message in $MQTT_qos2in lacks Nmqtt-Subject"),
                2,
                MqttHeaders.line(MqttHeaders.QOS, 2) + (retain ? MqttHeaders.line(MqttHeaders.RETAIN, 1) : ""),
                Base64.getDecoder().decode(stored.path("data").asString("")));
        String subject = stored.path("subject").asString();
        return new Unreleased(
                Integer.parseInt(subject.substring(subject.lastIndexOf('.') + 1)),
                subject + '.' + stored.path("seq").asLong(),
                message);
    }

    /** Visits the packet ids that await their PUBCOMP, oldest first. */
    public CompletableFuture<Void> forEachRelease(IntConsumer visitor) {
        return forEach(RELEASES, releaseSubject, 0, stored -> {
            long packetId = MqttHeaders.number(headersOf(stored), "Nmqtt-PubRel");
            if (packetId > 0) {
                visitor.accept((int) packetId);
            }
            return Stages.done();
        });
    }

    /** Removes the session's QoS 2 state. */
    public CompletableFuture<Void> deleteQos2State() {
        return unlessMissing(store.call("STREAM.PURGE." + UNRELEASED, Map.of("filter", unreleasedFilter)))
                .thenCompose(purged ->
                        unlessMissing(store.call("CONSUMER.DELETE." + RELEASES + '.' + releaseConsumer, null)));
    }

    /** These streams allow no Direct Get. */
    private CompletableFuture<Void> forEach(
            String stream, String filter, long after, Function<JsonNode, CompletableFuture<Void>> step) {
        return unlessMissing(store.call("STREAM.MSG.GET." + stream, Map.of("seq", after + 1, "next_by_subj", filter))
                .thenApply(response -> response.path("message"))
                .thenCompose(stored -> step.apply(stored)
                        .thenCompose(done ->
                                forEach(stream, filter, stored.path("seq").asLong(), step))));
    }

    private static String headersOf(JsonNode stored) {
        return new String(Base64.getDecoder().decode(stored.path("hdrs").asString("")), UTF_8);
    }

    private static CompletableFuture<Void> unlessMissing(CompletableFuture<?> request) {
        return request.thenAccept(done -> {})
                .exceptionallyCompose(StoreException.on(StoreException.Kind.NOT_FOUND, Stages::done));
    }
}
