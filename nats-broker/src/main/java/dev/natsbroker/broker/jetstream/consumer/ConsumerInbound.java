package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.message.DenialNotice;
import dev.natsbroker.broker.message.Message;
import java.util.function.Function;

/** Receives what clients send to a consumer: acks, pull requests and flow control replies. Owned by the lane. */
final class ConsumerInbound {
    private final ConsumerContext context;
    private final StatusMessages statuses;
    private final PullRequests requests;
    private final PushDelivery push;
    private final FlowControl flowControl;
    private final DeniedMessages denied;
    private final Runnable schedule;
    private final AckTracker acks;
    private boolean hasAcks;

    /** @param acks creates the tracker, given the receiver of the pull requests that come with acks */
    ConsumerInbound(
            ConsumerContext context,
            StatusMessages statuses,
            PullRequests requests,
            PushDelivery push,
            FlowControl flowControl,
            DeniedMessages denied,
            Runnable schedule,
            Function<AckTracker.NextTaker, AckTracker> acks) {
        this.context = context;
        this.statuses = statuses;
        this.requests = requests;
        this.push = push;
        this.flowControl = flowControl;
        this.denied = denied;
        this.schedule = schedule;
        this.acks = acks.apply(this::requestNext);
    }

    AckTracker acks() {
        return acks;
    }

    /** Whether acks have arrived since the last call. */
    boolean takeHasAcks() {
        boolean had = hasAcks;
        hasAcks = false;
        return had;
    }

    /** Processes an ack whose subject names this consumer. */
    void receiveAck(Message message) {
        if (!context.isOpen || context.consumerStore.hasFailed()) {
            return;
        }
        if (DenialNotice.isOne(message)) {
            denied.receive(message);
        } else if (context.hasAckSubjects() && acks.take(message)) {
            hasAcks = true;
            schedule.run();
        }
    }

    void receiveNext(Message message) {
        int headers = message.headersLength();
        if (headers > 0 && message.hasReply() && !NextRequest.isApiLevelMet(message)) {
            statuses.reject(message.buffer(), message.replyOffset(), message.replyLength(), "412 Required Api Level");
            return;
        }
        requestNext(message, message.bodyOffset() + headers, message.bodyLength() - headers);
    }

    private void requestNext(Message message, int offset, int length) {
        if (!context.isOpen || !message.hasReply()) {
            return;
        }
        boolean outer = context.store.repeatableReads(true);
        try {
            if (requests.take(message, offset, length)) {
                schedule.run();
            } else {
                context.progress.clientSeen(
                        context.clock.nanoTime()); // no round sees a request that is answered at once
            }
        } catch (MissingMessageException e) {
            statuses.reject(message.buffer(), message.replyOffset(), message.replyLength(), "503");
        } finally {
            context.store.repeatableReads(outer);
        }
    }

    void receiveFlowControl(Message message) {
        if (context.isOpen && push.answered(message)) {
            if (flowControl.acknowledges()) {
                long sequence = FlowControl.lastStream(message);
                long consumerSequence = Math.max(0, FlowControl.lastConsumer(message));
                if (sequence > context.state.floorStream() && consumerSequence > context.state.floorConsumer()) {
                    acks.acknowledgeAll(sequence, consumerSequence);
                }
            }
            schedule.run();
        }
    }
}
