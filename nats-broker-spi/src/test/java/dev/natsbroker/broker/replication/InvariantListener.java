package dev.natsbroker.broker.replication;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Shows the events and the committed blocks of one opening of a replica to the {@link RaftInvariants}, and passes the events on. */
final class InvariantListener implements ReplicatedLog.Listener {

    private static final int PIECE_BYTES = 4 << 10;

    private final String server;
    private final RaftInvariants invariants;
    private final ReplicatedLog.Listener owner;
    private final CompletableFuture<ReplicatedLog> log = new CompletableFuture<>();
    private final AtomicBoolean isReading = new AtomicBoolean();
    private volatile LogPosition read;
    private volatile long committed = -1;
    private volatile boolean isIgnored;
    private boolean leads;

    InvariantListener(String server, RaftInvariants invariants, LogPosition checkpoint, ReplicatedLog.Listener owner) {
        this.server = server;
        this.invariants = invariants;
        this.read = checkpoint;
        this.owner = owner;
    }

    void opened(ReplicatedLog opened) {
        log.complete(opened);
    }

    /** What the replica does from now on has not happened, or begins with an empty log. */
    void ignore() {
        isIgnored = true;
    }

    @Override
    public void committed(long index) {
        advance(index);
        owner.committed(index);
    }

    @Override
    public void leading(long term, long index) {
        invariants.require(!leads, server + " leads term " + term + " without the end of the one before");
        leads = true;
        if (!isIgnored) {
            invariants.leading(server, term, index);
        }
        advance(index);
        owner.leading(term, index);
    }

    @Override
    public void confirmed(LogPosition mark) {
        invariants.require(leads, server + " confirms " + mark + " and does not lead");
        if (!isIgnored) {
            invariants.confirmed(server, mark);
        }
        advance(mark.index());
        owner.confirmed(mark);
    }

    @Override
    public void deposed() {
        invariants.require(leads, server + " is deposed and does not lead");
        leads = false;
        owner.deposed();
    }

    @Override
    public void needsCheckpoint(long index) {
        owner.needsCheckpoint(index);
    }

    private void advance(long index) {
        invariants.require(
                isIgnored || index >= committed, server + "'s commit falls from " + committed + " to " + index);
        committed = index;
        readOn();
    }

    /** A read that fails or ends early is repeated after the next event. */
    private void readOn() {
        if (read.index() < committed && isReading.compareAndSet(false, true)) {
            LogPosition after = read;
            log.thenCompose(opened -> opened.read(after, PIECE_BYTES)).whenComplete((piece, failure) -> {
                boolean hasRead = failure == null && !isIgnored && !piece.end().equals(after);
                if (hasRead) {
                    invariants.read(server, after, piece);
                    read = piece.end();
                }
                isReading.set(false);
                if (hasRead) {
                    readOn();
                }
            });
        }
    }
}
