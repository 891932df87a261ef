package dev.natsbroker.broker.link;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Transfers staged deliveries between event loops. Deliveries from this loop to receivers on other loops are collected during a read and
 * handed over with one task per loop. Deliveries to receivers on this loop are queued here until that task runs or the loop reads from a
 * socket, whichever comes first.
 *
 * <p>Owned by its loop, except that other threads add to {@link #incoming}. A response or PING of a client on this loop is thus ordered after
 * every message that a publisher on another loop knows to be delivered.
 */
public final class CrossLoopDelivery {
    /** The bytes for one receiver; owned by the receiver's loop after the handover. */
    private record Parcel(OutboundLink receiver, Chunk chunks, long bytes, long messages, long messageBytes) {}

    private final int number;
    private final LoopContext[] loops;
    private final @Nullable ArrayList<Parcel>[] byLoop;
    private final Queue<List<Parcel>> incoming = new ConcurrentLinkedQueue<>();

    @SuppressWarnings({"unchecked", "rawtypes"}) // the only way to create an array of generic lists
    CrossLoopDelivery(int number, LoopContext[] loops) {
        this.number = number;
        this.loops = loops;
        byLoop = new ArrayList[loops.length];
    }

    /** The index of the sending thread. */
    int number() {
        return number;
    }

    /** Collects the contents of {@code staging} for {@code receiver}. */
    void add(OutboundLink receiver, Staging staging) {
        long bytes = staging.bytes();
        long messages = staging.messages();
        long messageBytes = staging.messageBytes();
        Chunk chunks = staging.takeChunks();
        if (chunks == null) {
            return;
        }
        int target = receiver.loop().index();
        ArrayList<Parcel> parcels = byLoop[target];
        if (parcels == null) {
            parcels = new ArrayList<>();
            byLoop[target] = parcels;
        }
        parcels.add(new Parcel(receiver, chunks, bytes, messages, messageBytes));
    }

    /** Hands the collected deliveries to their loops. */
    void send() {
        for (int i = 0; i < byLoop.length; i++) {
            List<Parcel> parcels = byLoop[i];
            if (parcels != null) {
                byLoop[i] = null;
                CrossLoopDelivery target = loops[i].crossLoop();
                target.incoming.add(parcels);
                if (!loops[i].tryExecute(target::receive)) {
                    target.discard(); // the broker is stopping, so the target loop will not drain its queue
                }
            }
        }
    }

    /** Passes the deliveries from other loops to their receivers. */
    public void receive() {
        for (List<Parcel> parcels = incoming.poll(); parcels != null; parcels = incoming.poll()) {
            for (Parcel parcel : parcels) {
                parcel.receiver().take(parcel.chunks(), parcel.bytes(), parcel.messages(), parcel.messageBytes());
            }
        }
    }

    /** Discards the deliveries from other loops, after this loop has terminated. */
    void discard() {
        for (List<Parcel> parcels = incoming.poll(); parcels != null; parcels = incoming.poll()) {
            parcels.forEach(parcel -> Chunk.release(parcel.chunks()));
        }
    }
}
