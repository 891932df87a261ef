package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.FlushGate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Transfers staged deliveries between event loops. A flush queues one {@link Transfer} for each loop that has receivers, opens its {@link FlushGate},
 * and then wakes those loops. A loop takes its transfers when it is woken or reads from a socket, whichever comes first.
 *
 * <p>So whatever a client sends in reaction to a message is delivered after all that was flushed with or before that message, on any loop. Owned by
 * its thread, except that other threads add to {@link #incoming}.
 */
public final class CrossLoopDelivery {
    /** The bytes for one receiver. */
    private record Parcel(OutboundLink receiver, Chunk chunks, long bytes, long messages, long messageBytes) {}

    /** What one flush has for one loop: filled by the flushing thread, and owned by that loop once the gate is open. */
    private static final class Transfer {
        final FlushGate gate;
        final List<Parcel> parcels = new ArrayList<>();

        Transfer(FlushGate gate) {
            this.gate = gate;
        }
    }

    private final int number;
    private final LoopContext[] loops;
    private final @Nullable Transfer[] outgoing;
    private final Queue<Transfer> incoming = new ConcurrentLinkedQueue<>();

    /** The transfers that were taken from {@link #incoming}; only those whose gate is closed stay here. */
    private final Queue<Transfer> arrived = new ArrayDeque<>();

    private final Queue<OutboundLink> unflushed = new ArrayDeque<>();

    CrossLoopDelivery(int number, LoopContext[] loops) {
        this.number = number;
        this.loops = loops;
        this.outgoing = new Transfer[loops.length];
    }

    /** The index of the sending thread. */
    int number() {
        return number;
    }

    /** Queues the contents of {@code staging} for {@code receiver}, behind {@code gate}. */
    void add(OutboundLink receiver, Staging staging, FlushGate gate) {
        long bytes = staging.bytes();
        long messages = staging.messages();
        long messageBytes = staging.messageBytes();
        Chunk chunks = staging.takeChunks();
        if (chunks != null) {
            transferTo(receiver.loop(), gate).parcels.add(new Parcel(receiver, chunks, bytes, messages, messageBytes));
            receiver.expect(bytes);
        }
    }

    private Transfer transferTo(LoopContext loop, FlushGate gate) {
        Transfer transfer = outgoing[loop.index()];
        if (transfer == null) {
            transfer = new Transfer(gate);
            loop.crossLoop().incoming.add(transfer);
            outgoing[loop.index()] = transfer;
        }
        return transfer;
    }

    /** Wakes the loops that the flush has queued something for. */
    void wakeLoops() {
        for (int i = 0; i < outgoing.length; i++) {
            Transfer transfer = outgoing[i];
            if (transfer != null) {
                outgoing[i] = null;
                CrossLoopDelivery target = loops[i].crossLoop();
                // A loop that has stopped will not drain its queue.
                if (!loops[i].wakeToReceive() && target.incoming.remove(transfer)) {
                    release(transfer);
                }
            }
        }
    }

    /** Passes the deliveries from other threads to their receivers, with one write for all that a receiver gets. */
    public void receive() {
        // The gates are read only afterwards: by then, that of any cause of these transfers is open.
        for (Transfer transfer = incoming.poll(); transfer != null; transfer = incoming.poll()) {
            arrived.add(transfer);
        }
        for (int left = arrived.size(); left > 0; left--) {
            Transfer transfer = arrived.remove();
            if (transfer.gate.isOpen()) {
                unpack(transfer.parcels);
            } else {
                arrived.add(transfer);
            }
        }
        for (OutboundLink receiver = unflushed.poll(); receiver != null; receiver = unflushed.poll()) {
            receiver.flushQueue();
        }
    }

    private void unpack(List<Parcel> parcels) {
        for (int i = 0; i < parcels.size(); i++) {
            Parcel parcel = parcels.get(i);
            parcel.receiver().take(parcel.chunks(), parcel.bytes(), parcel.messages(), parcel.messageBytes());
            unflushed.add(parcel.receiver());
        }
    }

    /** Discards the deliveries from other threads, after this loop has terminated. */
    void discard() {
        arrived.forEach(CrossLoopDelivery::release);
        arrived.clear();
        for (Transfer transfer = incoming.poll(); transfer != null; transfer = incoming.poll()) {
            release(transfer);
        }
    }

    private static void release(Transfer transfer) {
        transfer.parcels.forEach(parcel -> Chunk.release(parcel.chunks()));
    }
}
