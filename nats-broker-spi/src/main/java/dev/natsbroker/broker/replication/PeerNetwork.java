package dev.natsbroker.broker.replication;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Carries messages of any size between the servers of one JetStream domain. A message arrives whole or not at all, and at most once.
 * Thread-safe; nothing blocks. Topics consist of letters, digits and hyphens.
 */
public interface PeerNetwork {

    /** Receives messages, on any thread. Must not block. */
    @FunctionalInterface
    interface Receiver {

        /** Receives a message from the server named {@code from}; may retain the array. */
        void receive(String from, byte[] message);
    }

    /** Sends a message, which the caller does not change afterwards, to another server. */
    default void send(String server, String topic, byte[] message) {
        send(server, topic, List.of(ByteBuffer.wrap(message)));
    }

    /**
     * Sends the parts as a single message, without concatenating them first.
     *
     * @param parts backed by arrays, which the caller must not change afterwards; their positions are preserved
     */
    void send(String server, String topic, List<ByteBuffer> parts);

    /** Sends a message to all other servers, also to one that has the same name as this one. */
    void broadcast(String topic, byte[] message);

    /**
     * Subscribes {@code receiver} to a topic.
     *
     * @return an action that unsubscribes
     */
    Runnable listen(String topic, Receiver receiver);
}
