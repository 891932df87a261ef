package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.InterestKey;
import dev.natsbroker.broker.account.InterestListener;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Briefly remembers the recent subscriptions of one account's clients and leaf nodes, which other clusters may not know of yet. Thread-safe. */
final class RecentInterest implements InterestListener {
    private static final long MEMORY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Leaf nodes and service imports send their requests through this server, too. */
    private static final Predicate<Subscription> OF_CLIENTS = subscription -> subscription.isOfReceiver()
            || subscription.sink().isAnnounced()
            || subscription.sink() instanceof LinkSink link && link.kind() == ConnectionKind.LEAF;

    private final BrokerClock clock;
    private final Map<String, Long> added = new ConcurrentHashMap<>();
    private volatile long latestNanos;
    private volatile long sweptNanos;

    private RecentInterest(BrokerClock clock) {
        this.clock = clock;
        this.latestNanos = clock.nanoTime() - MEMORY_NANOS - 1;
        this.sweptNanos = clock.nanoTime();
    }

    /** Starts tracking the subscriptions of {@code account}. */
    static RecentInterest of(Account account, BrokerClock clock) {
        RecentInterest recent = new RecentInterest(clock);
        account.interest().follow(OF_CLIENTS, recent);
        return recent;
    }

    @Override
    public void begin(Map<InterestKey, Integer> present) {
        // Other clusters already know the existing subscriptions.
    }

    @Override
    public void changed(InterestKey key, int before, int count) {
        if (before == 0 && key.queue() == null) {
            long now = clock.nanoTime();
            if (now - sweptNanos > MEMORY_NANOS) {
                sweep();
            }
            added.put(text(key.subject(), 0, key.subject().length), now);
            latestNanos = now;
        }
    }

    /** Drops the subjects that are no longer recent. */
    void sweep() {
        long now = clock.nanoTime();
        sweptNanos = now;
        added.values().removeIf(since -> now - since > MEMORY_NANOS);
    }

    /**
     * Whether the reply subject of {@code message} was subscribed to recently, either literally or by its prefix. An ack subject never counts:
     * servers and clients recognize a delivery by its beginning.
     */
    boolean hasReplyOf(Message message) {
        long now = clock.nanoTime();
        if (now - latestNanos > MEMORY_NANOS || message.awaitsAck()) {
            return false;
        }
        String reply = text(message.buffer(), message.replyOffset(), message.replyLength());
        boolean isRecent = isRecent(reply, now) || isRecent(reply.substring(0, reply.lastIndexOf('.') + 1) + '*', now);
        for (int dot = reply.indexOf('.'); dot >= 0 && !isRecent; dot = reply.indexOf('.', dot + 1)) {
            isRecent = isRecent(reply.substring(0, dot + 1) + '>', now);
        }
        return isRecent;
    }

    private boolean isRecent(String subject, long now) {
        Long since = added.get(subject);
        return since != null && now - since <= MEMORY_NANOS;
    }

    private static String text(byte[] buffer, int offset, int length) {
        return new String(buffer, offset, length, StandardCharsets.ISO_8859_1);
    }
}
