package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.PriorityPolicy;
import dev.natsbroker.broker.jetstream.model.ReplayPolicy;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;

/**
 * Adds to an open pack the new messages that directly follow its last one, and updates the consumer once for all of them. The outcome is that of
 * {@link Delivery}, to which it leaves the first message that needs a decision. Owned by the lane.
 */
final class RunDelivery {
    private final ConsumerContext context;
    private final ConsumerExtensions extensions;
    private final ConsumerState state;
    private final PendingCount pendingCount;
    private final PullRequests requests;
    private final DeliveryWriter writer;

    private long bytes;

    RunDelivery(
            ConsumerContext context,
            ConsumerExtensions extensions,
            PendingCount pendingCount,
            PullRequests requests,
            DeliveryWriter writer) {
        this.context = context;
        this.extensions = extensions;
        this.state = context.state;
        this.pendingCount = pendingCount;
        this.requests = requests;
        this.writer = writer;
    }

    /**
     * Called right after a new message was added to the request's pack. Returns the number of further messages.
     *
     * @param message is overwritten
     */
    int deliver(PullRequest request, StoredMessage message, int most, long nowNanos, long epochNanos) {
        long first = message.sequence() + 1;
        int room = isPossible() ? room(request, first, most) : 0;
        int count = room > 0 ? copy(request, message, first, room) : 0;
        if (count > 0) {
            state.deliverRun(first, count, epochNanos);
            pendingCount.delivered(count);
            context.cursor.pass(first + count - 1);
            requests.served(request, count, bytes, nowNanos);
        }
        return count;
    }

    /** The size of the last run, as clients count it. */
    long bytes() {
        return bytes;
    }

    private boolean isPossible() {
        ConsumerConfig config = context.config();
        KeyOrder order = extensions.order();
        return config.ackPolicy() == AckPolicy.EXPLICIT
                && !config.isPush()
                && !config.headersOnly()
                && config.replayPolicy() != ReplayPolicy.ORIGINAL
                && config.priorityPolicy() == PriorityPolicy.NONE
                && config.rateLimitBps() == 0
                && context.isKeptByLimits()
                && !context.cursor.hasList()
                && context.withheld.isEmpty()
                && state.pending().deferredCount() == 0
                && (order == null || !order.hasKeys());
    }

    private int room(PullRequest request, long first, int most) {
        long room = Math.min(Math.min(most, requests.restOfTurn(request)), context.stream.committed() - first + 1);
        if (context.maxAckPending() > 0) {
            room = Math.min(room, context.maxAckPending() - context.ackPending());
        }
        return room <= 0 ? 0 : context.heap.roomInRuns((int) room);
    }

    private int copy(PullRequest request, StoredMessage message, long first, int room) {
        SubjectFilter filter = context.filter();
        long bytesMax = request.asked.maxBytes > 0 ? request.bytesLeft : Long.MAX_VALUE;
        long firstNumber = state.deliveredConsumer() + 1;
        long undelivered = pendingCount.reported();
        context.recent.expect(context.ackPending() + room);
        long total = 0;
        int count = 0;
        while (count < room && context.store.readBuffered(first + count, message) && isWanted(message, filter)) {
            long left = Math.max(0, undelivered - 1 - count);
            long size = writer.packNext(request, message, firstNumber + count, left, bytesMax - total);
            if (size == 0) {
                break;
            }
            context.recent.add(first + count, message.timeNanos());
            total += size;
            count++;
        }
        bytes = total;
        return count;
    }

    private boolean isWanted(StoredMessage message, SubjectFilter filter) {
        return (filter.isAll() || filter.matches(message.buffer(), message.subjectOffset(), message.subjectLength()))
                && !DelayedSubjects.contain(message)
                && !state.isExcluded(message.sequence());
    }
}
