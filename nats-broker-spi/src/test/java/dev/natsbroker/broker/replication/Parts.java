package dev.natsbroker.broker.replication;

import java.nio.ByteBuffer;
import java.util.List;

/** For the networks of tests. */
public final class Parts {
    private Parts() {}

    /** The message that a receiver gets. */
    public static byte[] join(List<ByteBuffer> parts) {
        ByteBuffer message = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> message.put(part.duplicate()));
        return message.array();
    }
}
