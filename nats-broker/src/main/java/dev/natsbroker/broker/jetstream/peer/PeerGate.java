package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.replication.PeerNetwork;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * The network for calls and replicated logs. Only heartbeats pass to and from a server that {@link PeerReleases} has not admitted, so that a
 * server of an unknown or refused release is like one that is cut off. Thread-safe.
 */
public final class PeerGate implements PeerNetwork {

    private final PeerNetwork network;
    private volatile Set<String> admitted = Set.of();
    private volatile Set<String> refused = Set.of();
    private volatile Executor control = task -> {};
    private volatile Runnable onBroadcast = () -> {};

    /** Admits no server at first. */
    public PeerGate(PeerNetwork network) {
        this.network = network;
    }

    /**
     * Called before anything listens.
     *
     * @param control the lane that reads the heartbeats
     * @param onBroadcast runs there after each broadcast that only the admitted servers have got
     */
    public void start(Executor control, Runnable onBroadcast) {
        this.control = control;
        this.onBroadcast = onBroadcast;
    }

    void update(Set<String> admitted, Set<String> refused) {
        this.admitted = Set.copyOf(admitted);
        this.refused = Set.copyOf(refused);
    }

    boolean admits(String server) {
        return admitted.contains(server);
    }

    @Override
    public void send(String server, String topic, List<ByteBuffer> parts) {
        if (admits(server)) {
            network.send(server, topic, parts);
        }
    }

    @Override
    public void broadcast(String topic, byte[] message) {
        if (topic.equals(Heartbeat.TOPIC)) {
            network.broadcast(topic, message);
        } else {
            admitted.forEach(server -> network.send(server, topic, message));
            control.execute(onBroadcast);
        }
    }

    @Override
    public Runnable listen(String topic, Receiver receiver) {
        return network.listen(
                topic, topic.equals(Heartbeat.TOPIC) ? receiver : (from, message) -> receive(from, message, receiver));
    }

    private void receive(String from, byte[] message, Receiver receiver) {
        if (admits(from)) {
            receiver.receive(from, message);
        } else if (!refused.contains(from)) {
            // The sender's first heartbeat may have arrived, and still wait for the control lane.
            control.execute(() -> {
                if (admits(from)) {
                    receiver.receive(from, message);
                }
            });
        }
    }
}
