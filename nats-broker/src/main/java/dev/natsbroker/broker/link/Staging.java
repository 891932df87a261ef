package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import io.netty.buffer.ByteBufAllocator;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The output that one thread has staged for one peer since the last flush: encoded bytes, and the counts for the statistics. Owned by the
 * thread that fills it.
 */
public final class Staging {
    /** Adds the deliveries of a batch to a subscription's count. Called on the thread that has staged them. */
    public interface DeliveryCounter {
        /** Returns how many of them exceed a limit that was set meanwhile. */
        int countDeliveries(Subscription subscription, int count);
    }

    private final IntFunction<Chunk> chunkOfCapacity;
    private @Nullable Chunk first;
    private @Nullable Chunk last;
    private final @Nullable CurrentRead read;
    private boolean hasGaps;
    private long bytes;
    private long messages;
    private long messageBytes;

    private @Nullable DeliveryCounter counter;
    private @Nullable Subscription uncountedOf;
    private int uncounted;

    /** The first uncounted message follows these bytes. */
    private long countedBytes;

    /** Whether the last batch has filled more than a medium chunk. The next probably does too, and needs no small one first. */
    private boolean wasLarge;

    /** Creates an empty staging buffer. */
    public Staging(ByteBufAllocator allocator) {
        this(capacity -> Chunk.allocate(allocator, capacity), null);
    }

    /** @param read the current read of the thread that fills and flushes this buffer; null if another thread writes the chunks later */
    Staging(IntFunction<Chunk> chunkOfCapacity, @Nullable CurrentRead read) {
        this.read = read;
        this.chunkOfCapacity = chunkOfCapacity;
    }

    /** Whether nothing was added since the last flush. */
    public boolean isEmpty() {
        return first == null;
    }

    /** The number of encoded bytes. */
    public long bytes() {
        return bytes;
    }

    /** The number of messages among them. */
    long messages() {
        return messages;
    }

    /** The bytes of headers and payload of these messages. */
    long messageBytes() {
        return messageBytes;
    }

    /** Adds a control line. */
    public void append(byte[] line) {
        beginControl(line.length).put(line, 0, line.length);
    }

    /** Returns the chunk into which the caller puts exactly {@code length} bytes that are no message. */
    public Chunk beginControl(int length) {
        Chunk chunk = chunkFor(length);
        bytes += length;
        return chunk;
    }

    /**
     * Counts a message, and returns the chunk into which the caller puts it.
     *
     * @param encodedLength exactly as many bytes as the caller puts
     * @param bodyLength the bytes of headers and payload among them
     */
    public Chunk beginMessage(int encodedLength, int bodyLength) {
        Chunk chunk = chunkFor(encodedLength);
        bytes += encodedLength;
        messages++;
        messageBytes += bodyLength;
        return chunk;
    }

    /** Counts the {@code message} that was just added as the {@code count} messages, with {@code bodyBytes} in all, that it carries. */
    public void countAs(Message message, int count, int bodyBytes) {
        messages += count - 1;
        messageBytes += bodyBytes - message.bodyLength();
    }

    /**
     * Notes a delivery that is counted at the flush, or before one for another subscription. An atomic count for each message would make the
     * processor wait until the previous message has reached its cache. The caller then adds a client's {@code MSG} or {@code HMSG}, and calls
     * {@link #countNow} before it adds anything else.
     */
    public void countLater(Subscription subscription, DeliveryCounter by) {
        if (subscription != uncountedOf) {
            countNow();
            uncountedOf = subscription;
            counter = by;
            countedBytes = bytes;
        }
        uncounted++;
    }

    /** Counts what {@link #countLater} has noted, and takes back what an auto-unsubscribe limit does not allow any more. */
    public void countNow() {
        Subscription subscription = uncountedOf;
        int count = uncounted;
        if (subscription != null && counter != null) {
            uncountedOf = null;
            uncounted = 0;
            int surplus = counter.countDeliveries(subscription, count);
            if (surplus > 0) {
                keepUncounted(count - surplus);
            }
        }
    }

    private void keepUncounted(int kept) {
        StagedMessages reader = new StagedMessages(first, countedBytes);
        for (int i = 0; i < kept; i++) {
            reader.next();
        }
        long end = reader.position();
        while (reader.next()) {
            messages--;
            messageBytes -= reader.bodyLength();
        }
        bytes = end;
        last = new StagedMessages(first, end).truncate();
    }

    /** Puts the tail of {@code message} into its {@code chunk}. */
    public void putTail(Chunk chunk, Message message) {
        if (message.bodyLength() < Gaps.BYTES_MIN) {
            chunk.put(message.tailBuffer(), message.tailOffset(), message.tailLength());
        } else {
            putLargeTail(chunk, message);
        }
    }

    /** The decoder may have rearranged the control line, so only the body is guaranteed to match the read buffer. */
    private void putLargeTail(Chunk chunk, Message message) {
        int bodyLength = message.bodyLength() + 2; // with its CRLF
        int lineLength = message.tailLength() - bodyLength;
        chunk.put(message.tailBuffer(), message.tailOffset(), lineLength);
        putBody(chunk, message.tailBuffer(), message.tailOffset() + lineLength, bodyLength);
    }

    /** Puts headers or payload into a message's {@code chunk}, or leaves a {@linkplain Gaps gap} for a large range of the current read. */
    public void putBody(Chunk chunk, byte[] source, int offset, int count) {
        if (count >= Gaps.BYTES_MIN && read != null && read.lend(chunk, source, offset, count)) {
            hasGaps = true;
        } else {
            chunk.put(source, offset, count);
        }
    }

    boolean hasGaps() {
        return hasGaps;
    }

    private Chunk chunkFor(int needed) {
        Chunk chunk = last;
        return chunk != null && chunk.space() >= needed ? chunk : addChunk(needed);
    }

    private Chunk addChunk(int needed) {
        Chunk chunk = last;
        Chunk added = chunkOfCapacity.apply(Chunk.capacityFor(needed, chunk == null && !wasLarge));
        if (chunk == null) {
            first = added;
        } else {
            chunk.next = added;
        }
        last = added;
        return added;
    }

    /** Transfers ownership of the chunks, and resets this buffer. */
    @Nullable
    Chunk takeChunks() {
        Chunk chunks = first;
        wasLarge = bytes > Chunk.MEDIUM_CAPACITY;
        first = null;
        last = null;
        hasGaps = false;
        bytes = 0;
        messages = 0;
        messageBytes = 0;
        return chunks;
    }

    /** Drops what is staged. */
    public void discard() {
        Chunk.release(takeChunks());
    }
}
