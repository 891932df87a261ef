package dev.natsbroker.broker.link;

import dev.natsbroker.broker.routing.ReadTime;
import io.netty.buffer.ByteBuf;
import io.netty.channel.unix.UnixChannel;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The bytes that come from one peer, on their way to its decoder. Stops reading while the peer has to wait for a decision, or while a
 * receiver of its messages fills up. Owned by the peer's event loop.
 */
public final class Inbound {
    /** The connection that the bytes belong to. */
    public interface Reader {
        /**
         * Decodes {@code bytes[0, length)}, the next bytes of the connection.
         *
         * @param hasMore whether more was read, so that an operation that is cut off can be given again, whole
         * @return how many were used; fewer only for that, or if a decision is awaited or the connection ends
         */
        int decode(byte[] bytes, int length, boolean hasMore);

        /** Whether a decision is awaited, so that nothing more can be decoded. */
        boolean isWaiting();

        /** Whether the connection ends, so that what comes no longer counts. */
        boolean isClosing();

        /** Whether reads may be {@linkplain ReadCoalescing coalesced}. Not those of servers: each hop would add its pause. */
        default boolean allowsCoalescing() {
            return false;
        }

        /** The peer pauses for the sake of its receivers. */
        void stalled(long nanos);

        /** The peer has sent everything, and all of it was decoded. */
        void ended();
    }

    private final OutboundLink link;
    private final Reader reader;
    private final LoopContext loop;
    /** On real time, as packets are: a test's clock may stand still. */
    private final ReadCoalescing coalescing = new ReadCoalescing(System.nanoTime());
    /** Bytes after an operation that waits for a decision; decoded when it is there. */
    private byte @Nullable [] heldBytes;

    private boolean stalled;
    private boolean ended;

    /** @param link the way back to the same peer */
    public Inbound(OutboundLink link, Reader reader) {
        this.link = link;
        this.reader = reader;
        this.loop = link.loop();
    }

    /** Decodes what was read, then serves the receivers of it. */
    public void read(ByteBuf buffer) {
        int size = buffer.readableBytes();
        loop.currentRead().begin(buffer);
        try {
            if (size < LoopContext.READ_SIZE) {
                decodeNext(buffer);
                serveReceivers();
            } else {
                readLarge(buffer);
            }
        } finally {
            loop.currentRead().end();
        }
        if (reader.allowsCoalescing() && coalescing.countRead(size, System.nanoTime()) && mayPauseBriefly()) {
            stall(ReadCoalescing.PAUSE_NANOS);
        }
    }

    private void readLarge(ByteBuf buffer) {
        int length = buffer.readableBytes();
        long begun = System.nanoTime();
        boolean mayGrow = true;
        do {
            decodeNext(buffer);
            mayGrow &= loop.batch().mayGrow();
            if (!mayGrow) {
                serveReceivers();
            }
        } while (buffer.isReadable() && !reader.isClosing());
        serveReceivers();
        ReadSize size = link.context().channel().attr(ReadSize.KEY).get();
        if (size != null) {
            size.served(length, System.nanoTime() - begun, mayGrow);
        }
    }

    private void decodeNext(ByteBuf buffer) {
        if (!reader.isClosing()) {
            CurrentRead read = loop.currentRead();
            int length = read.nextPiece(buffer);
            int unused = decode(read.piece(), length, buffer.isReadable());
            buffer.readerIndex(buffer.readerIndex() - unused);
        }
    }

    /** Only the native transports wait for less than a millisecond. */
    private boolean mayPauseBriefly() {
        return link.limits().stallFastProducers() && link.context().channel() instanceof UnixChannel;
    }

    /** Returns how many of the last bytes have to be given again, with those that follow. */
    private int decode(byte[] bytes, int length, boolean hasMore) {
        int used = heldBytes == null ? decodeWithOneTime(bytes, length, hasMore) : 0;
        if (used == length || reader.isClosing()) {
            return 0;
        }
        if (hasMore && used > 0) {
            return length - used;
        }
        hold(bytes, used, length);
        return 0;
    }

    private int decodeWithOneTime(byte[] bytes, int length, boolean hasMore) {
        ReadTime time = loop.router().time();
        time.beginRead();
        try {
            return reader.decode(bytes, length, hasMore);
        } finally {
            time.endRead();
        }
    }

    private void serveReceivers() {
        loop.flush();
        long stallNanos = loop.batch().takeStallNanos();
        if (stallNanos > 0) {
            reader.stalled(stallNanos);
            stall(stallNanos);
        }
    }

    /** Keeps bytes that cannot be decoded before a decision is there, and reads no more. */
    private void hold(byte[] bytes, int from, int to) {
        byte[] before = heldBytes == null ? new byte[0] : heldBytes;
        byte[] all = Arrays.copyOf(before, before.length + to - from);
        System.arraycopy(bytes, from, all, before.length, to - from);
        heldBytes = all;
        setAutoRead(false);
    }

    /** Goes on decoding after a decision. */
    public void resume() {
        byte[] bytes = heldBytes;
        heldBytes = null;
        if (bytes != null && !reader.isClosing()) {
            decode(bytes, bytes.length, false);
            serveReceivers();
        }
        readAgain();
        loop.flush();
        if (ended && heldBytes == null) {
            end();
        }
    }

    /** The peer has sent everything. */
    public void end() {
        if (reader.isWaiting()) {
            ended = true;
        } else {
            reader.ended();
        }
    }

    private void stall(long nanos) {
        if (stalled || reader.isClosing()) {
            return;
        }
        stalled = true;
        setAutoRead(false);
        loop.eventLoop().schedule(this::endStall, nanos, TimeUnit.NANOSECONDS);
    }

    private void endStall() {
        stalled = false;
        readAgain();
    }

    private void readAgain() {
        if (heldBytes == null && !stalled && !reader.isClosing()) {
            setAutoRead(true);
        }
    }

    private void setAutoRead(boolean on) {
        link.context().channel().config().setAutoRead(on);
    }

    /** Forgets what waits; the connection ends. */
    public void discard() {
        heldBytes = null;
    }
}
