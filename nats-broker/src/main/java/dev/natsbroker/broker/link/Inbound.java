package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.AwaitedLinks;
import dev.natsbroker.broker.message.LinkBacklog;
import dev.natsbroker.broker.message.PausableSender;
import dev.natsbroker.broker.routing.ReadTime;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import io.netty.channel.unix.UnixChannel;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the inbound bytes of one peer to its decoder. Suspends reading while the peer awaits an asynchronous decision or its
 * {@link Throttle}, or while a receiver of its messages is filling up. Owned by the peer's event loop.
 */
public final class Inbound implements PausableSender {
    private static final long FIRST_CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The connection that the bytes belong to. */
    public interface Reader {
        /**
         * Decodes {@code bytes[from, to)}, the next bytes of the connection.
         *
         * @param hasMore whether more bytes were read, so that a truncated operation can be passed again in full
         * @return the number of bytes consumed; fewer than given only in that case, or if a decision is pending or the connection is closing
         */
        int decode(byte[] bytes, int from, int to, boolean hasMore);

        /** Whether a decision is pending, so that decoding is suspended. */
        boolean isWaiting();

        /** Whether the connection is closing, so that further input is ignored. */
        boolean isClosing();

        /** Whether reads may be {@linkplain ReadCoalescing coalesced}. False for servers, since each hop would add its delay. */
        default boolean allowsCoalescing() {
            return false;
        }

        /** The peer was stalled for its receivers. */
        void stalled(long nanos);

        /** The peer has closed its output, and all input was decoded. */
        void ended();
    }

    private final OutboundLink link;
    private final Reader reader;
    private final LoopContext loop;
    /** Uses real time, like the network: a test's clock may not advance. */
    private final ReadCoalescing coalescing = new ReadCoalescing(System.nanoTime());
    /** The bytes after an operation that awaits a decision; decoded once the decision is made. */
    private @Nullable HeldInput heldBytes;

    /** Null unless reading waits for a link to another server. */
    private @Nullable AwaitedLinks awaited;

    private boolean hasAwaitedLink;
    private boolean stalled;
    private boolean ended;

    /**
     * Creates the inbound side of a connection.
     *
     * @param link the outbound link to the same peer
     */
    public Inbound(OutboundLink link, Reader reader) {
        this.link = link;
        this.reader = reader;
        this.loop = link.loop();
    }

    /** Decodes a read, and then flushes the deliveries to its receivers. */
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
        long pause = reader.allowsCoalescing() ? link.limits().readPauseNanos() : 0;
        if (pause > 0 && coalescing.countRead(size, System.nanoTime(), pause) && mayPauseBriefly()) {
            stall(pause);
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

    /** Only the native transports support delays below a millisecond. */
    private boolean mayPauseBriefly() {
        return link.limits().stallFastProducers() && link.context().channel() instanceof UnixChannel;
    }

    /** Returns the number of trailing bytes that must be passed again with the following bytes. */
    private int decode(byte[] bytes, int length, boolean hasMore) {
        int used = heldBytes == null ? decodeWithOneTime(bytes, 0, length, hasMore) : 0;
        if (used == length || reader.isClosing()) {
            return 0;
        }
        if (hasMore && used > 0) {
            return length - used;
        }
        hold(bytes, used, length);
        return 0;
    }

    private int decodeWithOneTime(byte[] bytes, int from, int to, boolean hasMore) {
        ReadTime time = loop.router().time();
        time.beginRead();
        PausableSender previous = loop.batch().sendFor(this);
        try {
            return reader.decode(bytes, from, to, hasMore);
        } finally {
            loop.batch().sendFor(previous);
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

    /** Buffers the bytes that cannot be decoded until a decision is made, and suspends reading. */
    private void hold(byte[] bytes, int from, int to) {
        if (heldBytes == null) {
            heldBytes = new HeldInput();
        }
        heldBytes.add(bytes, from, to);
        setAutoRead(false);
    }

    /** Resumes decoding after a decision. */
    public void resume() {
        HeldInput held = heldBytes;
        heldBytes = null;
        if (held != null && !reader.isClosing()) {
            decodeHeld(held);
            serveReceivers();
        }
        readAgain();
        loop.flush();
        if (ended && heldBytes == null) {
            end();
        }
    }

    private void decodeHeld(HeldInput held) {
        boolean goesOn = true;
        while (goesOn && !held.isEmpty()) {
            byte[] bytes = held.first();
            goesOn = held.consume(decodeWithOneTime(bytes, held.position(), bytes.length, false));
        }
        heldBytes = held.isEmpty() || reader.isClosing() ? null : held;
    }

    /** Handles the end of the peer's input. */
    public void end() {
        if (reader.isWaiting()) {
            ended = true;
        } else {
            reader.ended();
        }
    }

    /** Whether the peer has closed its output while a decision was pending. */
    public boolean hasEnded() {
        return ended;
    }

    private void stall(long nanos) {
        if (stalled || reader.isClosing()) {
            return;
        }
        stalled = true;
        setAutoRead(false);
        loop.schedule(this::endStall, nanos, TimeUnit.NANOSECONDS);
    }

    private void endStall() {
        stalled = false;
        readAgain();
    }

    /** False if its messages are to be dropped instead, as {@code no_fast_producer_stall} demands. */
    boolean acceptsStalls() {
        return link.limits().stallFastProducers();
    }

    /** That of the same connection. */
    Backlog backlog() {
        return link.backlog();
    }

    @Override
    public void waitFor(LinkBacklog full) {
        if (reader.isClosing()) {
            return;
        }
        if (awaited == null) {
            awaited = new AwaitedLinks();
            reader.stalled(OutboundLink.LONG_STALL_NANOS);
            checkLinksAfter(FIRST_CHECK_NANOS);
        }
        awaited.waitFor(full);
        setAutoRead(false);
    }

    /** Uses real time, because it waits for a socket. */
    private void checkLinksAfter(long nanos) {
        loop.schedule(() -> checkLinks(nanos), nanos, TimeUnit.NANOSECONDS);
    }

    private void checkLinks(long waitedNanos) {
        hasAwaitedLink = true;
        if (awaited != null
                && !reader.isClosing()
                && acceptsStalls()
                && awaited.isWaiting(full -> WaitRule.waits(backlog(), full))) {
            checkLinksAfter(Math.min(2 * waitedNanos, AwaitedLinks.CHECK_NANOS));
        } else {
            awaited = null;
            readAgain();
        }
    }

    /** Whether reading waits for a full link. */
    public boolean awaitsLink() {
        return awaited != null;
    }

    boolean takeHasAwaitedLink() {
        boolean hasAwaited = hasAwaitedLink || awaited != null;
        hasAwaitedLink = false;
        return hasAwaited;
    }

    private void readAgain() {
        if (heldBytes == null && !stalled && awaited == null && !reader.isClosing()) {
            setAutoRead(true);
        }
    }

    /** At the end of the input the socket may have left the epoll set, where a change of its interest would fail. */
    private void setAutoRead(boolean on) {
        Channel channel = link.context().channel();
        if (!(channel instanceof DuplexChannel socket && socket.isInputShutdown())) {
            channel.config().setAutoRead(on);
        }
    }

    /** Discards the buffered bytes when the connection closes. */
    public void discard() {
        heldBytes = null;
    }
}
