package dev.natsbroker.broker.jetstream.engine.log;

import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.DeferredSink;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.StreamOutcome;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One stream's share of a replicated log; see {@link LogScheduler}. Owned by the lane, except for the sinks. */
public final class StreamQuantum {
    /** The bytes that a stream logs per turn, and may add to a full block if it has no backlog. */
    static final int TURN_BYTES = 16 << 10;

    private static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final LogScheduler shares;
    private final LogWindow window;
    private final BacklogSpace space;
    private final MessageBacklog backlog;
    private final Runnable delivery;

    /** The bytes left in this turn. A large message leaves a deficit, for which the stream skips later turns. */
    private long credit = TURN_BYTES;

    private long fullBlock = -1;
    private long bytesInFullBlock;
    private volatile boolean isBusy;

    StreamQuantum(LogScheduler shares, LogWindow window, BacklogSpace space) {
        this.shares = shares;
        this.window = window;
        this.space = space;
        this.backlog = new MessageBacklog(space);
        this.delivery = backlog::deliverFirst;
    }

    private void receive(LaneReceiver receiver, Message message) {
        if (!hasBacklog() && !shares.isInDoubt() && (shares.isOpen() || fitsIntoFullBlock(message))) {
            busy(!window.isShared());
            receiver.receive(message);
        } else if (space.isFull() && space.isLong(backlog.bytes())) {
            receiver.refused(message);
        } else {
            boolean isFirst = !hasBacklog();
            backlog.add(receiver, message);
            if (isFirst) {
                shares.enqueue(this);
            }
            busy(space.isLong(backlog.bytes()));
        }
    }

    /** A quiet stream does not wait for a turn: that would cost it one more commit. */
    private boolean fitsIntoFullBlock(Message message) {
        if (fullBlock != window.blockStart()) {
            fullBlock = window.blockStart();
            bytesInFullBlock = 0;
        }
        bytesInFullBlock += MessageBacklog.sizeOf(message);
        return bytesInFullBlock <= TURN_BYTES && !window.isOverloaded();
    }

    private void busy(boolean busy) {
        if (isBusy != busy) {
            isBusy = busy;
        }
    }

    boolean hasBacklog() {
        return backlog.bytes() > 0;
    }

    /** Delivers the backlog at once. For a stream that has stopped, and so logs none of it. */
    public void flush() {
        shares.serveAll(this);
    }

    /** Returns whether its turn has ended. */
    boolean endTurnIfUsed() {
        boolean isUsed = credit <= 0;
        if (isUsed) {
            credit += TURN_BYTES;
        }
        return isUsed;
    }

    /** Delivers the first message of the backlog; returns its size. */
    long deliverFirst(Lane lane) {
        long before = backlog.bytes();
        lane.runSafely(delivery);
        long size = before - backlog.bytes();
        credit -= size;
        return size;
    }

    /** Passes messages to a receiver that stores them, when it is the stream's turn. */
    public final class Gate implements LaneReceiver {
        private final LaneReceiver receiver;

        public Gate(LaneReceiver receiver) {
            this.receiver = receiver;
        }

        @Override
        public boolean admit(Message message) {
            return receiver.admit(message);
        }

        @Override
        public void receive(Message message) {
            StreamQuantum.this.receive(receiver, message);
        }

        @Override
        public LaneReceiver forMarked(SuccessorMarks marks) {
            return new Gate(receiver.forMarked(marks));
        }

        @Override
        public boolean refused(Message message) {
            return receiver.refused(message);
        }

        @Override
        public @Nullable StreamOutcome foresee(Message message) {
            return receiver.foresee(message);
        }

        /** The sink that feeds this gate. It pauses only this stream's publishers while the log falls behind them. */
        public MessageSink sinkIn(LaneIntake intake) {
            return new StallingSink((DeferredSink) intake.sinkOf(this));
        }
    }

    private final class StallingSink implements DeferredSink {
        private final DeferredSink sink;

        StallingSink(DeferredSink sink) {
            this.sink = sink;
        }

        @Override
        public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
            stallIfBusy(batch);
            return sink.deliver(message, subscription, batch);
        }

        @Override
        public void deliverTraced(
                Message message, DeliveryBatch batch, boolean isOnly, Consumer<@Nullable StreamOutcome> outcome) {
            stallIfBusy(batch);
            sink.deliverTraced(message, batch, isOnly, outcome);
        }

        private void stallIfBusy(DeliveryBatch batch) {
            if (shares.isCongested() && isBusy) {
                batch.askToStall(STALL_NANOS);
            }
        }

        @Override
        public boolean isInternal() {
            return true;
        }
    }
}
