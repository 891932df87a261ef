package dev.natsbroker.broker.mqtt.legacy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.packet.PublishFlags;
import dev.natsbroker.broker.mqtt.store.MqttStreams;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreClient;
import dev.natsbroker.broker.mqtt.store.StoreException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntConsumer;

/** What nats-server keeps of a session beside its record. Before 2.10 it has no streams for QoS 2. Owned by an event loop. */
public final class LegacyStore {

    private static final String UNRELEASED = "$MQTT_qos2in";
    private static final String RELEASES = "$MQTT_out";

    /** A QoS 2 message that nats-server would have passed on at its PUBREL; {@code messageId} is the same whenever it is read. */
    public record Unreleased(int packetId, String messageId, Publication message) {}

    private record Progress(long numAckPending, Position delivered, Position ackFloor) {}

    private record Position(long streamSeq) {}

    private record Found(Entry message) {}

    private record Entry(String subject, long seq, String hdrs, String data) {

        String headers() {
            return new String(Base64.getDecoder().decode(hdrs), UTF_8);
        }
    }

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

    /** The subscriptions of a record, each beginning where its consumers have stopped. */
    public CompletableFuture<List<LegacyRecord.Grant>> grantsOf(LegacyRecord record, long streamEnd) {
        Map<String, Long> floors = new HashMap<>();
        return Stages.forEach(
                        record.consumers().entrySet(),
                        each -> ackFloor(each.getValue(), streamEnd)
                                .thenAccept(floor -> floors.put(each.getKey(), floor)))
                .thenApply(read -> record.grants(floors, streamEnd));
    }

    /** The sequence up to which a consumer needs no message; {@code otherwise} if it does not exist. */
    private CompletableFuture<Long> ackFloor(String consumer, long otherwise) {
        return store.call("CONSUMER.INFO." + MqttStreams.MESSAGES + '.' + consumer, null, Progress.class)
                .thenApply(info -> (info.numAckPending == 0 ? info.delivered : info.ackFloor).streamSeq)
                .exceptionallyCompose(StoreException.on(
                        StoreException.Kind.NOT_FOUND, () -> CompletableFuture.completedFuture(otherwise)));
    }

    /** Runs a step for each message that awaits its PUBREL, oldest first. */
    public CompletableFuture<Void> forEachUnreleased(Function<Unreleased, CompletableFuture<Void>> step) {
        return forEach(UNRELEASED, unreleasedFilter, 0, stored -> step.apply(unreleased(stored)));
    }

    private static Unreleased unreleased(Entry stored) {
        String headers = stored.headers();
        // Newer versions append the flags of the PUBLISH as a hexadecimal digit.
        String qos = Objects.requireNonNullElse(MqttHeaders.value(headers, MqttHeaders.QOS), "");
        boolean retain = qos.length() > 1 && (Character.digit(qos.charAt(1), 16) & PublishFlags.RETAIN) != 0;
        Publication message = new Publication(
                Objects.requireNonNull(
                        MqttHeaders.value(headers, "Nmqtt-Subject"), "a message in $MQTT_qos2in lacks Nmqtt-Subject"),
                2,
                MqttHeaders.line(MqttHeaders.QOS, 2) + (retain ? MqttHeaders.line(MqttHeaders.RETAIN, 1) : ""),
                Base64.getDecoder().decode(stored.data));
        String subject = stored.subject;
        return new Unreleased(
                Integer.parseInt(subject.substring(subject.lastIndexOf('.') + 1)), subject + '.' + stored.seq, message);
    }

    /** Visits the packet ids that await their PUBCOMP, oldest first. */
    public CompletableFuture<Void> forEachRelease(IntConsumer visitor) {
        return forEach(RELEASES, releaseSubject, 0, stored -> {
            long packetId = MqttHeaders.number(stored.headers(), "Nmqtt-PubRel");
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
            String stream, String filter, long after, Function<Entry, CompletableFuture<Void>> step) {
        return unlessMissing(store.call(
                        "STREAM.MSG.GET." + stream, Map.of("seq", after + 1, "next_by_subj", filter), Found.class)
                .thenApply(Found::message)
                .thenCompose(
                        stored -> step.apply(stored).thenCompose(done -> forEach(stream, filter, stored.seq, step))));
    }

    private static CompletableFuture<Void> unlessMissing(CompletableFuture<?> request) {
        return request.thenAccept(done -> {})
                .exceptionallyCompose(StoreException.on(StoreException.Kind.NOT_FOUND, Stages::done));
    }
}
