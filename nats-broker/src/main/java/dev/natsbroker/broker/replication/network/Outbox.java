package dev.natsbroker.broker.replication.network;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The outbound queue for one address, sent in fragments as fast as the link accepts them. Any thread adds; one event loop at a time drains it. */
final class Outbox {

    /** What the outboxes of a server share. */
    record Sender(String name, Account account, MessageSource source, LoopContext firstLoop, AtomicLong channels) {}

    private record Waiting(byte[] subject, List<ByteBuffer> parts, int length) {}

    /** Routes and gateways do not apply {@code max_payload}. Small fragments usually fit into one read, which saves the receiver a copy. */
    private static final int PIECE_BYTES = 60 << 10;

    private static final int TURN_BYTES = 1 << 20;
    private static final int WAITING_BYTES_MAX = 64 << 20;

    private final Sender sender;
    private final String address;
    private final long channel;
    private final PeerLinks peerLinks;
    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicBoolean isServed = new AtomicBoolean();
    private final OutboundMessage outbound = new OutboundMessage();
    private LoopContext loop;
    private int number;
    private int offset;

    Outbox(Sender sender, String address) {
        this.sender = sender;
        this.address = address;
        this.channel = sender.channels().incrementAndGet();
        this.peerLinks = new PeerLinks(sender.account().interest(), address);
        this.loop = sender.firstLoop();
    }

    /** Drops the message if too much earlier data is still pending for the server. */
    void add(String topic, List<ByteBuffer> parts) {
        if (waitingBytes.get() < WAITING_BYTES_MAX) {
            int length = 0;
            for (ByteBuffer part : parts) {
                length += part.remaining();
            }
            waitingBytes.addAndGet(length);
            waiting.add(new Waiting((address + topic).getBytes(US_ASCII), parts, length));
            callLoop();
        }
    }

    /** Whether it is empty, and its server is out of reach. */
    boolean isUnused() {
        return waiting.isEmpty() && !peerLinks.areAny();
    }

    private void callLoop() {
        if (!waiting.isEmpty() && isServed.compareAndSet(false, true)) {
            loop.tryExecute(this::serve);
        }
    }

    private void serve() {
        loop = peerLinks.loopOr(loop);
        if (!loop.isCurrent()) {
            loop.tryExecute(this::serve);
            return;
        }
        long space = Math.min(peerLinks.spaceBytes(), TURN_BYTES);
        if (space <= 0) {
            loop.schedule(this::serve, 1, TimeUnit.MILLISECONDS);
        } else if (publish((int) space)) {
            isServed.set(false);
            callLoop();
        } else {
            loop.executeNext(this::serve);
        }
    }

    /** Returns whether the space was enough for everything. */
    private boolean publish(int space) {
        int left = space;
        while (left > 0 && !waiting.isEmpty()) {
            left -= publishPiece(waiting.element(), Math.min(left, PIECE_BYTES));
        }
        peerLinks.sent(space - left);
        loop.flush();
        loop.batch().takeStallNanos(); // the stall must not be charged to the next client of this loop
        return left > 0;
    }

    private int publishPiece(Waiting next, int bytesMax) {
        byte[] head = new Fragment(sender.name(), channel, number, next.length(), offset).toBytes();
        int length = Math.min(bytesMax, next.length() - offset);
        outbound.to(next.subject()).openBody(0, head.length + length);
        outbound.put(head);
        putPiece(next.parts(), length);
        outbound.close();
        loop.router().publish(outbound.view(), loop.router().cacheOf(sender.account()), sender.source());
        offset += length;
        if (offset == next.length()) {
            waiting.remove();
            waitingBytes.addAndGet(-next.length());
            number++;
            offset = 0;
        }
        return next.subject().length + head.length + length;
    }

    /** Copies {@code length} bytes from the current offset on. */
    private void putPiece(List<ByteBuffer> parts, int length) {
        int partStart = 0;
        for (ByteBuffer part : parts) {
            int from = Math.max(offset - partStart, 0);
            int to = Math.min(offset + length - partStart, part.remaining());
            if (from < to) {
                outbound.put(part.array(), part.arrayOffset() + part.position() + from, to - from);
            }
            partStart += part.remaining();
        }
    }
}
