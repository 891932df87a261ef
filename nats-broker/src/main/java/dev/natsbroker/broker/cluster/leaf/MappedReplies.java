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
 * The requests that a hub has passed on from other clusters; see {@link GatewayReplies}. Receivers here see the reply subject that the requester
 * wrote. For a moment, what they publish to it goes to the hub with the names before it again; by then the hub has heard of the requester.
 *
 * <p>Owned by the connection's event loop, but for {@link #subjectOf}.
 */
final class MappedReplies implements GatewayReplies.Listener {
    private static final long REPLY_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int SLOTS = 1 << 13;
    private static final byte[] NO_SID = {};

    private final LinkSink hub;
    private final LoopContext loop;
    private final Map<String, byte[]> byPlainSubject = new ConcurrentHashMap<>();
    /** How many of them there are for each hash, so that other messages pass without a key being made for them. */
    private final AtomicIntegerArray counts = new AtomicIntegerArray(SLOTS);

    MappedReplies(LinkSink hub, LoopContext loop) {
        this.hub = hub;
        this.loop = loop;
    }

    /** Takes the names away from the subject of a reply, before any rule looks at it: the next server would do so. */
    static void unmapSubject(Message message) {
        int names = MessageSource.HIDDEN_REPLY_LENGTH;
        while (GatewayReplies.isReply(message)) {
            message.reroute(message.subjectBuffer(), message.subjectOffset() + names, message.subjectLength() - names);
        }
    }

    /** The same for the reply subject of a request; {@code listener} learns of the names. */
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

    /** The subject under which the hub has to get {@code message}; null for its own. Any thread. */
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
