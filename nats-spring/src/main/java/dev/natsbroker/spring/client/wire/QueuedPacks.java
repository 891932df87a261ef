package dev.natsbroker.spring.client.wire;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The packs of one connection that wait for its socket. Only a <i>reference</i> to each passes jnats' outgoing queue, because jnats would
 * allocate and copy the bytes again. Thread-safe.
 */
public final class QueuedPacks {
    /** Each pack wakes jnats' writer, which costs as much as packing a hundred small messages. */
    public static final int PACK_CAPACITY = 256 * 1024;

    /** The number of the connection's packs, and that of the pack. */
    static final int REFERENCE_LENGTH = 2 * Long.BYTES;

    private static final int SPARES_MAX = 4;
    private static final AtomicLong NUMBERS = new AtomicLong();

    /** jnats creates a socket by its class name, so it cannot be given its packs. Weak, because a closed connection writes no more. */
    private static final Map<Long, WeakReference<QueuedPacks>> ALL = new ConcurrentHashMap<>();

    private final long number = NUMBERS.incrementAndGet();
    private final ConcurrentSkipListMap<Long, ByteBuffer> packs = new ConcurrentSkipListMap<>();
    private final Queue<byte[]> spares = new ArrayBlockingQueue<>(SPARES_MAX);

    private QueuedPacks() {}

    public static QueuedPacks create() {
        QueuedPacks created = new QueuedPacks();
        ALL.values().removeIf(each -> each.refersTo(null));
        ALL.put(created.number, new WeakReference<>(created));
        return created;
    }

    /** Takes over the array, and returns the pack's reference. */
    public byte[] add(byte[] bytes, int length) {
        long pack = NUMBERS.incrementAndGet();
        packs.put(pack, ByteBuffer.wrap(bytes, 0, length));
        return ByteBuffer.allocate(REFERENCE_LENGTH)
                .putLong(number)
                .putLong(pack)
                .array();
    }

    /** Forgets a pack whose reference jnats has rejected. */
    public void remove(byte[] reference) {
        packs.remove(ByteBuffer.wrap(reference).getLong(Long.BYTES));
    }

    /** An array of {@link #PACK_CAPACITY} bytes, if possible of a pack that has been written. */
    public byte[] spare() {
        byte[] spare = spares.poll();
        return spare == null ? new byte[PACK_CAPACITY] : spare;
    }

    /** Writes the pack whose reference is at {@code at}, and forgets it. */
    static void write(byte[] bytes, int at, OutboundFilter.Sink sink) throws IOException {
        ByteBuffer reference = ByteBuffer.wrap(bytes, at, REFERENCE_LENGTH);
        WeakReference<QueuedPacks> known = ALL.get(reference.getLong());
        QueuedPacks queued = known == null ? null : known.get();
        if (queued != null) {
            queued.write(reference.getLong(), sink);
        }
    }

    private void write(long pack, OutboundFilter.Sink sink) throws IOException {
        packs.headMap(pack).clear(); // their references were lost with a socket, and the producer sends them again
        ByteBuffer bytes = packs.remove(pack);
        if (bytes == null) {
            throw new IOException("The writer of a newer socket has taken over");
        }
        sink.write(bytes.array(), bytes.limit());
        if (bytes.capacity() == PACK_CAPACITY) {
            spares.offer(bytes.array());
        }
    }
}
