package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.message.DenialNotice;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** {@linkplain WithheldMessages Withholds} the messages that this server or another has denied to a reader, and reports that. Owned by the lane. */
final class DeniedMessages {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long REPORT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ConsumerContext context;
    private final ConsumerExtensions extensions;
    private final PullRequests requests;
    private final PushDelivery push;
    private final Runnable schedule;
    private final ResettableTimer retry;
    private boolean isPaused;
    private long nextStallReportNanos;
    private long nextPushReportNanos;

    DeniedMessages(
            ConsumerContext context,
            ConsumerExtensions extensions,
            PullRequests requests,
            PushDelivery push,
            Runnable schedule) {
        this.context = context;
        this.extensions = extensions;
        this.requests = requests;
        this.push = push;
        this.schedule = schedule;
        this.retry = new ResettableTimer(context.timers, context.clock, this::retry);
        this.nextStallReportNanos = context.clock.nanoTime();
        this.nextPushReportNanos = nextStallReportNanos;
    }

    /** Whether withheld messages are to be offered to readers. */
    boolean areOffered() {
        return context.withheld.waitingCount() > 0 && !isPaused;
    }

    /** Offers none for a while. A message that has ended a pull request would end the next one too, and its client would get no other. */
    void pause() {
        isPaused = true;
    }

    /** Takes back the last delivery of a message. */
    void withhold(long sequence, String subject) {
        extensions.activeOrder();
        int entry = context.state.pending().find(sequence);
        if (entry == PendingMessages.NONE || !context.state.pending().isDeferred(entry)) {
            context.state.defer(sequence);
        }
        context.withheld.add(sequence, subject);
        retry.in(RETRY_NANOS);
    }

    /** Records that {@code reader} was denied a message. */
    void add(Reader reader, long sequence, String subject) {
        boolean isKept = context.keepsDenied();
        context.refused(
                Level.WARN,
                RefusalCause.DELIVERY_DENIED,
                (isKept ? "withholds" : "skips") + " message " + sequence + ": the permissions of its receiver deny "
                        + Subjects.quote(subject) + ". Allow the subject, or exclude it by the consumer's filter");
        if (isKept) {
            reader.denied(sequence, subject);
            long now = context.clock.nanoTime();
            if (reader == push.reader() && now - nextPushReportNanos >= 0) {
                nextPushReportNanos = now + REPORT_NANOS;
                push.reportDenial();
            }
        }
    }

    /** Processes a {@link DenialNotice}. */
    void receive(Message notice) {
        if (context.isOpen && !context.consumerStore.hasFailed() && !context.store.attempt(() -> takeBack(notice))) {
            Message copy = OutboundMessage.copyOf(notice);
            context.timers.after(StreamContext.READ_RETRY_NANOS, () -> receive(copy));
        }
    }

    private void takeBack(Message notice) {
        AckReply delivery = new AckReply();
        StoredMessage message = new StoredMessage();
        if (!context.keepsDenied()
                || !delivery.read(
                        notice.buffer(), notice.subjectOffset(), notice.subjectLength() - DenialNotice.SUFFIX.length())
                || !isLast(delivery)
                || !context.read(delivery.streamSequence, message)
                || message.timeNanos() != delivery.timeNanos
                || !context.filter().matches(message.buffer(), message.subjectOffset(), message.subjectLength())) {
            return;
        }
        String subject = DeadLetter.subjectOf(message);
        withhold(delivery.streamSequence, subject);
        byte[] inbox = DenialNotice.inboxOf(notice);
        if (inbox.length == 0) { // it was only too large
            context.withheld.markWanted(delivery.streamSequence);
        }
        Reader reader = readerAt(inbox);
        if (reader == null) {
            pause();
        } else {
            add(reader, delivery.streamSequence, subject);
        }
        schedule.run();
    }

    private @Nullable Reader readerAt(byte[] inbox) {
        if (inbox.length == 0) {
            return null;
        }
        return context.config().isPush() ? push.reader() : requests.takeBack(inbox);
    }

    private boolean isLast(AckReply delivery) {
        PendingMessages pending = context.state.pending();
        int entry = pending.find(delivery.streamSequence);
        if (entry == PendingMessages.NONE) {
            // No ack would end the repeats for a second subscriber who has got the message.
            boolean isShared = context.config().isPush() && context.receivers > 1;
            return !context.isAcked() && !isShared && delivery.streamSequence <= context.state.deliveredStream();
        }
        return pending.awaitsAck(entry) && pending.deliveries(entry) == delivery.deliveries;
    }

    /** The consumer has stalled, and no reader takes a withheld message. Returns whether it has skipped those. */
    boolean makeRoom(boolean isPush, long nowNanos) {
        if (!context.withheldLimit.isReached()) {
            return false;
        }
        boolean areAllDenied = isPush
                ? push.reader().deniedSubject != null
                : requests.waiting().stream().allMatch(request -> request.deniedSubject != null);
        if (areAllDenied && context.withheldLimit.trySkip(nowNanos)) {
            return true;
        }
        reportStall(nowNanos);
        return false;
    }

    private void reportStall(long nowNanos) {
        if (nowNanos - nextStallReportNanos >= 0) {
            nextStallReportNanos = nowNanos + REPORT_NANOS;
            context.warn(
                    "delivers no new messages: its max_ack_pending of " + context.withheldLimit.max()
                            + " is used up by messages that are withheld from its receivers. Let a user read them who may, or exclude them by its filter");
        }
    }

    private void retry() {
        isPaused = false;
        push.reader().forgetDenials();
        requests.forgetDenials();
        schedule.run();
    }

    void stop() {
        retry.cancel();
    }
}
