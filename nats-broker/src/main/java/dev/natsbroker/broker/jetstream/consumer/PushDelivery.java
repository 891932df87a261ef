package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.stream.core.DelayedCopies;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The receiving side of a push consumer: interest, heartbeats and flow control. Owned by the lane.
 *
 * <p>The account reports when subscriptions to the deliver subject are added and removed. This class polls, with backoff, only when a message
 * reached no subscriber despite apparent interest.
 */
final class PushDelivery {
    private static final long LOOK_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long LOOK_MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(64);
    private static final long BURST_END_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ConsumerContext context;
    private final StatusMessages statuses;
    private final FlowControl flowControl;
    private final LongSupplier pausedLag;
    private final Runnable onOpen;
    private final ResettableTimer look;
    private final ResettableTimer heartbeat;
    private final ResettableTimer burstEnd;
    private final Reader reader = new Reader();
    private byte[] target = {};
    private byte @Nullable [] group;
    private @Nullable DelayNotices delayNotices;
    private boolean open;
    private Runnable watch = () -> {};
    private long lookNanos = LOOK_MIN_NANOS;
    private long lastSentNanos;
    private long lostNanos;

    /**
     * @param pausedLag the number of messages that a pause withholds from a mirror or source
     * @param onOpen is notified when there is interest again
     */
    PushDelivery(
            ConsumerContext context,
            StatusMessages statuses,
            FlowControl flowControl,
            LongSupplier pausedLag,
            Runnable onOpen) {
        this.context = context;
        this.statuses = statuses;
        this.flowControl = flowControl;
        this.pausedLag = pausedLag;
        this.onOpen = onOpen;
        this.look = new ResettableTimer(context.timers, context.clock, this::isOpen);
        this.heartbeat = new ResettableTimer(context.timers, context.clock, this::beat);
        this.burstEnd = new ResettableTimer(context.timers, context.clock, this::askAfterBurst);
        this.lostNanos = context.clock.nanoTime();
        this.lastSentNanos = lostNanos;
    }

    /** Starts, or restarts after a configuration change. */
    void configured() {
        ConsumerConfig config = context.config();
        target = AsciiBuffer.of(config.deliverSubject());
        group = config.deliverGroup().isEmpty() ? null : AsciiBuffer.of(config.deliverGroup());
        watch.run();
        watch = () -> {};
        look.cancel();
        restartDelayNotices();
        if (config.isPush()) {
            lookNanos = LOOK_MIN_NANOS;
            watch = context.host.watchInterest(target, this::interestChanged);
            isOpen();
            if (config.idleHeartbeatNanos() > 0) {
                heartbeat.resetIn(config.idleHeartbeatNanos());
            }
        }
    }

    void reset() {
        flowControl.reset();
        restartDelayNotices();
    }

    private void restartDelayNotices() {
        stopDelayNotices();
        if (DelayedCopies.areRequestedBy(context.config())) {
            delayNotices = new DelayNotices(context, statuses, target);
            delayNotices.scan(1);
        }
    }

    private void stopDelayNotices() {
        if (delayNotices != null) {
            delayNotices.stop();
            delayNotices = null;
        }
    }

    /** Called when a matching message is removed from the stream. */
    void removed(long sequence, byte[] subject, int offset, int length) {
        if (delayNotices != null && DelayedSubjects.contain(subject, offset, length)) {
            delayNotices.removed(sequence);
        }
    }

    /** Called when messages from {@code sequence} on were purged. */
    void purged(byte[] filter, long sequence) {
        if (delayNotices != null && Subjects.collides(filter, AsciiBuffer.of(DelayedSubjects.FILTER))) {
            delayNotices.scan(sequence);
        }
    }

    void stop() {
        stopDelayNotices();
        watch.run();
        watch = () -> {};
        look.cancel();
        target = new byte[0];
        heartbeat.cancel();
        burstEnd.cancel();
        open = false;
    }

    private void interestChanged() {
        if (delayNotices != null) {
            delayNotices.resume();
        }
        reader.forgetDenials();
        look.cancel();
        lookNanos = LOOK_MIN_NANOS;
        if (isOpen() && reader.isBehind) {
            onOpen.run(); // a new member of the group may have room
        }
    }

    /** Ignores wildcard subscriptions and other queue groups: they are not meant for this consumer and would use up its messages. */
    private boolean hasInterest() {
        return context.host.publisher().hasLiteralInterest(target, group);
    }

    /** Checks whether there is interest. */
    boolean isOpen() {
        if (target.length == 0) {
            return false;
        }
        boolean hasInterest = hasInterest();
        if (hasInterest != open) {
            open = hasInterest;
            if (open) {
                onOpen.run(); // whichever caller noticed the interest, waiting messages are delivered now
            } else {
                lost();
            }
        }
        return open;
    }

    /** When interest was lost. */
    long lostNanos() {
        return lostNanos;
    }

    boolean hasSpace() {
        return open && flowControl.hasSpace();
    }

    Reader reader() {
        return reader;
    }

    void reportDenial() {
        statuses.denied(target);
    }

    byte[] target() {
        return target;
    }

    /** Records the loss of interest. */
    void lost() {
        open = false;
        lostNanos = context.clock.nanoTime();
        if (hasInterest()) {
            look.resetIn(lookNanos);
            lookNanos = Math.min(LOOK_MAX_NANOS, lookNanos * 2);
        }
    }

    void sent(long size, long nowNanos) {
        lastSentNanos = nowNanos;
        lookNanos = LOOK_MIN_NANOS;
        flowControl.sent(size, target);
        awaitEndOfBurst(nowNanos);
    }

    /** Only a flow control reply acknowledges the last messages of a burst, which must not wait for a long heartbeat. */
    private void awaitEndOfBurst(long fromNanos) {
        if (flowControl.acknowledges() && context.config().idleHeartbeatNanos() > BURST_END_NANOS) {
            burstEnd.at(fromNanos + BURST_END_NANOS);
        }
    }

    private void askAfterBurst() {
        if (context.clock.nanoTime() - lastSentNanos < BURST_END_NANOS) {
            awaitEndOfBurst(lastSentNanos);
        } else if (isOpen()) {
            flowControl.askForPending(target);
        }
    }

    /** Called when {@code max_ack_pending} is reached. */
    void stalledOnPending() {
        if (open) {
            flowControl.askWhenFull(target);
        }
    }

    boolean answered(Message reply) {
        awaitEndOfBurst(context.clock.nanoTime()); // the reply may not cover the latest deliveries
        return flowControl.answered(reply);
    }

    private void beat() {
        long interval = context.config().idleHeartbeatNanos();
        if (interval <= 0) {
            return;
        }
        long now = context.clock.nanoTime();
        long idle = now - lastSentNanos;
        if (idle >= interval) {
            if (isOpen()) {
                context.cursor.skipUnmatched();
                statuses.heartbeat(
                        target,
                        context.state.deliveredConsumer(),
                        context.cursor.position() - 1,
                        flowControl.awaited(),
                        pausedLag.getAsLong());
                flowControl.askForPending(target);
                if (delayNotices != null) {
                    delayNotices.heartbeat();
                }
            }
            lastSentNanos = now;
            idle = 0;
        }
        heartbeat.in(interval - idle);
    }
}
