package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.partition.Partitioning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All pending publishes, whatever their queues: admits them, and hands out their outcomes. Owned by a {@link PublishQueue}. */
final class PublishLedger {
    /** Unless a {@link PublishWindow} allows more. Fewer than jnats' outgoing queue takes, so that sending rarely blocks. */
    static final int MESSAGES_MAX = 4096;

    static final long BYTES_MAX = 64L << 20;

    private final PublishQueue.Port port;
    private final Runnable onEmpty;
    private final PendingPublishes byOrder = new PendingPublishes();
    /** The messages that ask for a session, by its name. */
    private final Map<Long, PendingPublish> openings = new HashMap<>();

    private final KeyChains chains;
    private long lastOrder;
    private long bytes;
    /** No pending publish times out before this. */
    private long firstDeadline;

    PublishLedger(PublishQueue.Port port, KeyChains chains, Runnable onEmpty) {
        this.chains = chains;
        this.port = port;
        this.onEmpty = onEmpty;
    }

    int size() {
        return byOrder.size();
    }

    long lastOrder() {
        return lastOrder;
    }

    long bytes() {
        return bytes;
    }

    boolean hasRoomFor(StreamMessage message, int messagesMax, long bytesMax) {
        return byOrder.isEmpty() || (size() < messagesMax && bytes + message.size() <= bytesMax);
    }

    boolean isHalfFull() {
        return size() > MESSAGES_MAX / 2 || bytes > BYTES_MAX / 2;
    }

    KeyChains chains() {
        return chains;
    }

    /** The publish is in no queue yet. */
    PendingPublish admit(PublishCall call, @Nullable KeyChain chain, boolean isOrdered) {
        PendingPublish publish = new PendingPublish(++lastOrder, call, chain, isOrdered);
        if (byOrder.isEmpty() || call.deadline() - firstDeadline < 0) {
            firstDeadline = call.deadline();
        }
        byOrder.add(publish.order(), publish);
        bytes += call.message().size();
        if (chain != null) {
            chains.added(chain, publish);
        }
        return publish;
    }

    /** Sets the form in which a publish is sent. It must be in no queue. */
    void address(PendingPublish publish, StreamMessage addressed, @Nullable Partitioning stream) {
        bytes += addressed.size() - publish.message().size();
        publish.address(addressed, stream);
    }

    boolean isPending(PendingPublish publish) {
        return withOrder(publish.order()) != null;
    }

    @Nullable
    PendingPublish withOrder(long order) {
        return byOrder.get(order);
    }

    void opens(long name, PendingPublish publish) {
        openings.put(name, publish);
    }

    @Nullable
    PendingPublish opening(long name) {
        return openings.get(name);
    }

    List<PendingPublish> toList() {
        return byOrder.toList();
    }

    /** The publishes whose timeout has passed. Takes time in proportion to the size if there may be one. */
    List<PendingPublish> overdue(long now) {
        if (byOrder.isEmpty() || now - firstDeadline < 0) {
            return List.of();
        }
        List<PendingPublish> overdue = new ArrayList<>();
        long least = Long.MAX_VALUE;
        for (PendingPublish publish : toList()) {
            long left = publish.call().deadline() - now;
            if (left <= 0) {
                overdue.add(publish);
            } else {
                least = Math.min(least, left);
            }
        }
        firstDeadline = now + least;
        return overdue;
    }

    /** Takes a publish out of its queue, and with that off its number. */
    void dequeue(PendingPublish publish, long now) {
        StreamQueue queue = publish.queue();
        if (queue == null) {
            return;
        }
        closeOpening(publish);
        queue.remove(publish, now);
        queue.protocol().removed(publish, queue);
    }

    void closeOpening(PendingPublish publish) {
        Stamp stamp = publish.stamp();
        if (stamp != null && stamp.has(Stamp.OPEN)) {
            openings.remove(stamp.name());
        }
    }

    /** Fails a publish, and says so if it may be stored all the same. */
    void giveUp(PendingPublish publish, PublishFailure reason, long now) {
        end(publish, publish.failure(reason), now);
    }

    void end(PendingPublish publish, PublishOutcome outcome, long now) {
        dequeue(publish, now);
        byOrder.remove(publish.order());
        bytes -= publish.message().size();
        if (byOrder.isEmpty()) {
            onEmpty.run();
        }
        KeyChain chain = publish.chain();
        port.ended(publish, chain == null ? outcome : chains.ended(chain, publish, outcome, now));
    }
}
