package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the requests that a hub forwarded from other clusters; see {@link GatewayReplies}. Local receivers see the original reply subject.
 * For a short time, their replies are sent to the hub with the gateway prefix restored; after that, the hub knows the requester's interest.
 *
 * <p>Owned by the connection's event loop, except for {@link #subjectOf}.
 */
final class MappedReplies implements GatewayReplies.Listener {
    private static final long REPLY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int SLOTS = 1 << 13;
    private static final byte[] NO_SID = {};

    private final LinkSink hub;
    private final LoopContext loop;
    private final Map<String, byte[]> byPlainSubject = new ConcurrentHashMap<>();
    /** The number of entries per hash, so that other messages pass without allocating a key. */
    private final AtomicIntegerArray counts = new AtomicIntegerArray(SLOTS);

    MappedReplies(LinkSink hub, LoopContext loop) {
        this.hub = hub;
        this.loop = loop;
    }

    /** Strips the gateway prefix from the subject of a reply before permissions are checked, since the next server would strip it. */
    static void unmapSubject(Message message) {
        int names = MessageSource.HIDDEN_REPLY_LENGTH;
        while (GatewayReplies.isReply(message)) {
            message.reroute(message.subjectBuffer(), message.subjectOffset() + names, message.subjectLength() - names);
        }
    }

    /** Strips the gateway prefix from the reply subject of a request, and reports it to {@code listener}. */
    static void unmapReply(Message message, Account account, GatewayReplies.Listener listener) {
        boolean hadNames = message.hasReply() && GatewayReplies.hide(message, account, listener);
        while (hadNames) {
            hadNames = GatewayReplies.hide(message, account, GatewayReplies.Listener.NONE);
        }
    }

    @Override
    public void expect(Account account, String cluster, byte[] mapped) {
        byte[] plain = GatewayReplies.plain(mapped);
        if (!Subjects.isValidPublish(plain, 0, plain.length)) {
            return;
        }
        String key = keyOf(plain, 0, plain.length);
        if (byPlainSubject.put(key, mapped) != null) {
            return;
        }
        int slot = slotOf(plain, 0, plain.length);
        counts.incrementAndGet(slot);
        Subscription standIn = new Subscription(hub, plain, null, NO_SID);
        account.interest().add(standIn);
        loop.timers().after(REPLY_NANOS, () -> {
            account.interest().remove(standIn);
            counts.decrementAndGet(slot);
            byPlainSubject.remove(key);
        });
    }

    /** The subject under which {@code message} must be sent to the hub; null for its own subject. Any thread. */
    byte @Nullable [] subjectOf(Message message) {
        byte[] buffer = message.subjectBuffer();
        int offset = message.subjectOffset();
        int length = message.subjectLength();
        return byPlainSubject.isEmpty() || counts.get(slotOf(buffer, offset, length)) == 0
                ? null
                : byPlainSubject.get(keyOf(buffer, offset, length));
    }

    private static int slotOf(byte[] buffer, int offset, int length) {
        return Subjects.hash(buffer, offset, length) & (SLOTS - 1);
    }

    private static String keyOf(byte[] buffer, int offset, int length) {
        return new String(buffer, offset, length, StandardCharsets.ISO_8859_1);
    }
}
