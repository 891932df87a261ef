package dev.natsbroker.broker.jetstream.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.PeerNetwork;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerGateTest {

    private static final byte[] MESSAGE = {1};

    private final List<String> sent = new ArrayList<>();
    private final List<String> received = new ArrayList<>();
    private final List<Runnable> controlLane = new ArrayList<>();
    private final Map<String, PeerNetwork.Receiver> receivers = new HashMap<>();
    private final PeerGate gate = new PeerGate(new PeerNetwork() {
        @Override
        public void send(String server, String topic, List<ByteBuffer> parts) {
            sent.add(topic + " to " + server);
        }

        @Override
        public void broadcast(String topic, byte[] message) {
            sent.add(topic + " to all");
        }

        @Override
        public Runnable listen(String topic, Receiver receiver) {
            receivers.put(topic, receiver);
            return () -> {};
        }
    });

    @BeforeEach
    void start() {
        gate.start(controlLane::add, () -> {});
        List.of("log", Heartbeat.TOPIC)
                .forEach(topic -> gate.listen(topic, (from, message) -> received.add(topic + " from " + from)));
        gate.update(Set.of("new"), Set.of("old"));
    }

    @Test
    void shouldSendOnlyHeartbeatsToServersThatAreRefusedOrUnknown() {
        List.of("new", "old", "unknown").forEach(server -> gate.send(server, "log", MESSAGE));
        gate.broadcast("join", MESSAGE);
        gate.broadcast(Heartbeat.TOPIC, MESSAGE);

        assertThat(sent).containsExactly("log to new", "join to new", "heartbeat to all");
    }

    @Test
    void shouldReceiveOnlyHeartbeatsFromServersThatAreRefusedOrUnknown() {
        List.of("new", "old", "unknown").forEach(server -> receivers.get("log").receive(server, MESSAGE));
        receivers.get(Heartbeat.TOPIC).receive("old", MESSAGE);
        controlLane.forEach(Runnable::run);

        assertThat(received).containsExactly("log from new", "heartbeat from old");
    }

    @Test
    void shouldReceiveWhatArrivesRightBehindTheFirstHeartbeat() {
        controlLane.add(() -> gate.update(Set.of("next"), Set.of()));

        receivers.get("log").receive("next", MESSAGE);
        controlLane.forEach(Runnable::run);

        assertThat(received).containsExactly("log from next");
    }
}
