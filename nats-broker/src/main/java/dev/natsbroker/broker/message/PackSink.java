package dev.natsbroker.broker.message;

/**
 * A receiver that may get a {@linkplain PackFormat pack} in place of its messages. Both methods are called on the thread that owns
 * {@code batch}, and must not block.
 */
public interface PackSink extends MessageSink {
    /**
     * The size of the largest pack that it accepts now; 0 if it might reject a message, or treat it differently from the others.
     *
     * @param address a message with the routing subject of the pack
     */
    int packBytesMax(Message address, Subscription subscription, DeliveryBatch batch);

    /**
     * Takes what {@link #packBytesMax} has accepted in the same batch of work. It cannot refuse, because the messages count as delivered.
     *
     * @param message a pack, or the only message that was meant for one
     * @param count the number of messages that it counts as
     * @param bodyBytes the bytes of their headers and payloads
     */
    void deliverPack(Message message, int count, int bodyBytes, Subscription subscription, DeliveryBatch batch);
}
