package dev.natsbroker.broker.replication.network;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reassembles messages from their fragments, in bounded memory. Thread-safe. */
final class Reassembly {
    private static final int CHANNELS_MAX = 256;

    /** The methods that a record generates are slow until they are optimized, which takes minutes for code that runs once per commit. */
    private record Channel(String from, long id) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Channel that && id == that.id && from.equals(that.from);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    private record Begun(int number, ByteBuffer bytes) {
        boolean goesOnWith(Fragment head) {
            return number == head.number() && bytes.position() == head.offset() && bytes.capacity() == head.total();
        }
    }

    private final int bytesMax;
    private final Object lock = new Object();
    private final Map<Channel, Begun> begun = new LinkedHashMap<>();
    private long heldBytes;

    /** @param bytesMax the limit for all incomplete messages together */
    Reassembly(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the message if {@code piece} completes it. A message with a lost fragment is dropped. */
    byte @Nullable [] add(Fragment head, ByteBuffer piece) {
        if (piece.remaining() == head.total()) {
            return Arrays.copyOfRange(piece.array(), piece.position(), piece.limit());
        }
        if (head.total() > bytesMax) {
            throw new IllegalArgumentException("it has " + head.total() + " bytes, allowed are " + bytesMax);
        }
        synchronized (lock) {
            return addPiece(new Channel(head.from(), head.channel()), head, piece);
        }
    }

    private byte @Nullable [] addPiece(Channel channel, Fragment head, ByteBuffer piece) {
        Begun earlier = take(channel);
        Begun message = head.offset() == 0 ? begin(head) : earlier;
        if (message == null || !message.goesOnWith(head)) {
            return null;
        }
        if (!message.bytes().put(piece).hasRemaining()) {
            return message.bytes().array();
        }
        begun.put(channel, message);
        heldBytes += head.total();
        return null;
    }

    /** Evicts the incomplete messages that have been idle longest: their senders are probably gone. */
    private Begun begin(Fragment head) {
        while (begun.size() >= CHANNELS_MAX || heldBytes + head.total() > bytesMax) {
            take(begun.keySet().iterator().next());
        }
        return new Begun(head.number(), ByteBuffer.allocate(head.total()));
    }

    private @Nullable Begun take(Channel channel) {
        Begun taken = begun.remove(channel);
        heldBytes -= taken == null ? 0 : taken.bytes().capacity();
        return taken;
    }
}
