package dev.natsbroker.broker.transport.simulation;

import io.netty.buffer.Unpooled;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.random.RandomGenerator;

/** One direction of a {@link Line}: bytes arrive in order, late, and in pieces that chance cuts. A character stands for a byte. */
final class Pipe implements Scheduler.Actor {
    private record Packet(long dueNanos, String bytes) {}

    private final Wires wires;
    private final Scheduler scheduler;
    private final Line line;
    private final SimulatedChannel reader;
    private final String name;
    private final Deque<Packet> packets = new ArrayDeque<>();
    /** When the reader learns of the end, after all packets. */
    private long endNanos = Scheduler.NEVER;

    private boolean takesMore = true;
    private boolean isReset;

    Pipe(Wires wires, Line line, SimulatedChannel writer, SimulatedChannel reader) {
        this.wires = wires;
        this.scheduler = wires.scheduler();
        this.line = line;
        this.reader = reader;
        this.name = writer + ">" + reader;
    }

    SimulatedChannel reader() {
        return reader;
    }

    void write(String bytes) {
        if (takesMore && !bytes.isEmpty()) {
            packets.add(new Packet(scheduler.nanoTime() + wires.delayNanos(), bytes));
            scheduler.wake(this);
        }
    }

    /** The writer has closed its socket. */
    void finish() {
        if (takesMore) {
            takesMore = false;
            endAfter(wires.delayNanos());
        }
    }

    /** Loses what is on its way and what is written from now on; the reader is not told. */
    void silence() {
        takesMore = false;
        packets.clear();
        endNanos = Scheduler.NEVER;
    }

    /** The same, but a read fails after {@code delayNanos}. */
    void reset(long delayNanos) {
        if (!isReset) {
            silence();
            isReset = true;
            endAfter(delayNanos);
        }
    }

    private void endAfter(long delayNanos) {
        endNanos = scheduler.nanoTime() + delayNanos;
        scheduler.wake(this);
    }

    @Override
    public long dueNanos() {
        if (line.isBlocked() || (reader.isOpen() && !reader.config().isAutoRead())) {
            return Scheduler.NEVER;
        }
        return packets.isEmpty() ? endNanos : packets.getFirst().dueNanos();
    }

    @Override
    public boolean isBusy() {
        return dueNanos() != Scheduler.NEVER;
    }

    @Override
    public void act() {
        if (reader.isOpen()) {
            reader.loop().runNow(packets.isEmpty() ? this::readEnd : this::read);
        } else if (packets.poll() == null) {
            endNanos = Scheduler.NEVER;
        } else if (wires.isUp(reader.host().address())) {
            line.from(reader).reject();
        }
    }

    /** What a system answers to bytes for a socket that it does not have; it follows what that socket has sent. */
    private void reject() {
        if (endNanos == Scheduler.NEVER) {
            isReset = true;
            endAfter(wires.delayNanos());
        }
    }

    private void read() {
        StringBuilder arrived = new StringBuilder();
        while (!packets.isEmpty() && packets.getFirst().dueNanos() <= scheduler.nanoTime()) {
            arrived.append(packets.remove().bytes());
        }
        RandomGenerator random = scheduler.random();
        int length = random.nextInt(3) == 0 ? 1 + random.nextInt(arrived.length()) : arrived.length();
        if (length < arrived.length()) {
            packets.addFirst(new Packet(0, arrived.substring(length)));
        }
        String piece = arrived.substring(0, length);
        scheduler.history().note(name, piece);
        reader.pipeline()
                .fireChannelRead(Unpooled.wrappedBuffer(piece.getBytes(StandardCharsets.ISO_8859_1)))
                .fireChannelReadComplete();
    }

    private void readEnd() {
        endNanos = Scheduler.NEVER;
        scheduler.history().note(name, isReset ? "(reset)" : "(end)");
        if (isReset) {
            reader.pipeline().fireExceptionCaught(new IOException("Connection reset"));
        } else {
            reader.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
