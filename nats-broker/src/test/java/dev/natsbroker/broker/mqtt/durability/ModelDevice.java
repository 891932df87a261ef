package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBACK;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBCOMP;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREC;
import static dev.natsbroker.broker.mqtt.TestPacket.Type.PUBREL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestProperty;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A device with a kept session, which follows the standard and requires that of the server. Owned by the test's thread. */
final class ModelDevice {

    private record Response(
            TestPacket.Type type, int packetId, @Nullable ModelMessage to) {}

    private final String id;
    private final int version;
    private final int window;
    private final List<ModelMessage> published;
    private final Consumer<String> history;

    /** Its own publishes that are not complete, by packet id, oldest first. */
    private final Map<Integer, ModelMessage> outgoing = new LinkedHashMap<>();

    private final Set<String> topics = new HashSet<>();
    private final Set<ModelMessage> allowed = new HashSet<>();

    /** What the server must still send, or send again on the next connection. */
    private final Set<ModelMessage> owed = new LinkedHashSet<>();

    /** What has arrived on this connection. Only a new connection is a cause to send a message again. */
    private final Set<ModelMessage> ofConnection = new HashSet<>();

    /** What must not come again, because the server has removed it. */
    private final Set<ModelMessage> completed = new HashSet<>();

    private final Map<ModelMessage, Integer> packetIds = new HashMap<>();
    private final Map<String, Integer> lastNumbers = new HashMap<>();
    private final Map<Integer, ModelMessage> unreleased = new HashMap<>();
    private final Deque<Response> responses = new ArrayDeque<>();
    private @Nullable MqttTestClient client;
    private boolean hasSession;

    ModelDevice(String id, int version, int window, List<ModelMessage> published, Consumer<String> history) {
        this.id = id;
        this.version = version;
        this.window = window;
        this.published = published;
        this.history = event -> history.accept(id + " " + event);
    }

    boolean isConnected() {
        return client != null;
    }

    /** An earlier connection stays open, so that this one takes it over. */
    void connect(RestartableServer server) {
        history.accept("connects to " + server.name());
        client = server.connect(version, kept(id).with(TestProperty.RECEIVE_MAXIMUM, window), hasSession);
        hasSession = true;
        responses.clear();
        ofConnection.clear();
        outgoing.forEach((packetId, sent) -> {
            if (sent.acknowledged) {
                client().send(PUBREL, packetId);
            } else {
                sent.repeated = sent.qos == 1;
                client().send(sent.toPublish().dup(), packetId);
            }
        });
    }

    void drop() {
        if (client != null) {
            history.accept("drops");
            client.close();
            client = null;
        }
    }

    /** Uses the lowest free packet id, so that ids return as early as they may. */
    ModelMessage publish(String topic, int qos) {
        ModelMessage sent = new ModelMessage(published.size(), id, topic, qos);
        int packetId = 1;
        while (outgoing.containsKey(packetId)) {
            packetId++;
        }
        history.accept("publishes " + sent + " as " + packetId);
        published.add(sent);
        outgoing.put(packetId, sent);
        client().send(sent.toPublish(), packetId);
        return sent;
    }

    void expectIfSubscribed(ModelMessage sent) {
        if (topics.contains(sent.topic)) {
            allowed.add(sent);
            owed.add(sent);
        }
    }

    /** No publish may be under way. What has begun to arrive must be completed even without the subscription. */
    void toggleSubscription(String topic) {
        if (topics.add(topic)) {
            history.accept("subscribes to " + topic);
            assertThat(client().subscribe(topic, 2)).isEqualTo(2);
        } else {
            history.accept("unsubscribes from " + topic);
            topics.remove(topic);
            client().unsubscribe(topic);
            owed.removeIf(each -> each.topic.equals(topic) && !packetIds.containsKey(each));
        }
    }

    /** Reads at most {@code count} of the packets that have arrived. */
    void read(int count) {
        for (int left = Math.min(count, client().ping().size()); left > 0; left--) {
            readPacket();
        }
    }

    /** Sends the oldest {@code count} responses. */
    void respond(int count) {
        for (int left = Math.min(count, responses.size()); left > 0; left--) {
            Response response = responses.remove();
            history.accept("sends " + response.type() + " " + response.packetId());
            client().send(response.type(), response.packetId());
            owed.remove(response.to());
        }
    }

    void awaitAcknowledgements() {
        while (outgoing.values().stream().anyMatch(each -> !each.acknowledged)) {
            readPacket();
        }
    }

    /** Completes all exchanges, and waits for every message that the server owes. */
    void finish() {
        read(Integer.MAX_VALUE);
        respond(Integer.MAX_VALUE);
        while (!owed.isEmpty() || !unreleased.isEmpty() || !outgoing.isEmpty()) {
            readPacket();
            respond(Integer.MAX_VALUE);
        }
    }

    /** The server holds no message any more. */
    void expectNoEarlierMessage() {
        finish();
        completed.addAll(allowed);
    }

    private void readPacket() {
        TestPacket packet = client().next();
        history.accept("gets " + packet);
        switch (packet.type()) {
            case PUBLISH -> onPublish(packet, published.get(Integer.parseInt(packet.text())));
            case PUBACK, PUBREC -> onAcknowledgement(packet);
            case PUBCOMP -> assertThat(outgoing.remove(packet.id())).isNotNull();
            case PUBREL -> responses.add(new Response(PUBCOMP, packet.id(), unreleased.remove(packet.id())));
            default -> throw new AssertionError("Unexpected: " + packet);
        }
    }

    private void onAcknowledgement(TestPacket packet) {
        assertThat(packet.code()).isLessThan(0x80);
        Objects.requireNonNull(outgoing.get(packet.id())).acknowledged = true;
        if (packet.type() == PUBACK) {
            outgoing.remove(packet.id());
        } else {
            responses.add(new Response(PUBREL, packet.id(), null));
        }
    }

    private void onPublish(TestPacket packet, ModelMessage received) {
        assertThat(allowed.contains(received)).as("subscribed to %s", received).isTrue();
        assertThat(packet.qos()).as("QoS of %s", received).isEqualTo(received.qos);
        assertThat(completed).as("completed messages").doesNotContain(received);
        assertThat(ofConnection.add(received) || received.repeated)
                .as("%s is new on this connection", received)
                .isTrue();
        Integer earlierId = packetIds.put(received, packet.id());
        if (earlierId == null) {
            requireOrder(received);
        } else if (!received.repeated) {
            assertThat(packet.id()).as("packet id of %s", received).isEqualTo(earlierId);
        }
        if (received.qos == 2) {
            assertThat(unreleased.put(packet.id(), received))
                    .as("%s is new, or its packet id marks it as a duplicate", received)
                    .isEqualTo(earlierId == null ? null : received);
        }
        responses.add(new Response(received.qos == 1 ? PUBACK : PUBREC, packet.id(), received));
    }

    private void requireOrder(ModelMessage received) {
        String flow = received.publisher + " " + received.topic + " " + received.qos;
        assertThat(received.number).as("order of %s", received).isGreaterThan(lastNumbers.getOrDefault(flow, -1));
        lastNumbers.put(flow, received.number);
    }

    private MqttTestClient client() {
        return Objects.requireNonNull(client);
    }

    @Override
    public String toString() {
        return "%s awaits %s, the release of %s, and responses to %s".formatted(id, owed, unreleased, outgoing);
    }
}
