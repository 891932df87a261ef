package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.account.SubscriptionSize;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.Arguments;
import dev.natsbroker.broker.protocol.ControlLines;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Handles SUB and UNSUB, and stores the subscriptions of one client by subscription ID. Changed on the connection's event loop only; a
 * concurrent map lets monitoring read it from other threads.
 */
final class ClientSubscriptions {
    /** The client's ID for a subscription: any token. */
    private record Sid(byte[] bytes) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Sid sid && Arrays.equals(bytes, sid.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }
    }

    private static final int FIRST_CAPACITY = 2;
    /** The number of subscriptions that are removed in one step. */
    private static final int STEP = 1_000;

    /** The maximum number of digits of sizes and counts in the protocol. */
    private static final int MAX_DIGITS = 9;

    private final ClientConnection connection;
    private final ClientSession session;
    private final ClientSink sink;
    private final Login login;
    private final ProtocolTrace trace;
    private final Clients clients;
    private @Nullable Map<Sid, Subscription> bySid;
    private OwnedInboxes inboxes = OwnedInboxes.NONE;
    private volatile int count;

    ClientSubscriptions(
            ClientConnection connection, ClientSession session, ClientSink sink, ProtocolTrace trace, Clients clients) {
        this.connection = connection;
        this.session = session;
        this.sink = sink;
        this.login = session.login();
        this.trace = trace;
        this.clients = clients;
    }

    /** {@code SUB subject [queue] sid}. The checks run in the same order as in nats-server. */
    void subscribe(Arguments arguments) {
        byte[] subject = arguments.copy(0);
        byte[] queue = arguments.count() == 3 ? arguments.copy(1) : null;
        byte[] sid = arguments.copy(arguments.count() - 1);
        if (!login.maySubscribe(subject, queue)) {
            denySubscription(subject, queue, sid);
        } else if (clients.settings().hasTooManyTokens(subject)) {
            String quoted = Subjects.quote(subject);
            connection.reject(
                    ControlLines.tooManyTokens(quoted),
                    Level.ERROR,
                    RefusalCause.INVALID_SUBJECT.of("Permissions Violation for Subscription to "
                            + Secrets.redactTraffic(quoted) + ", too many tokens"));
        } else if (!login.mayHaveSubscriptions(count + 1)) {
            connection.fail(ProtocolError.MAX_SUBSCRIPTIONS);
        } else if (OwnedInboxes.isProof(subject)) {
            prove(subject);
        } else if (find(sid) != null) {
            session.acknowledge();
        } else if (!Subjects.isValid(subject, 0, subject.length)) {
            connection.fail(ProtocolError.INVALID_SUBJECT);
        } else {
            addIfAdmitted(new Subscription(sink, subject, queue, sid));
        }
    }

    private void addIfAdmitted(Subscription subscription) {
        if (connection.heap().admits(SubscriptionSize.of(subscription))) {
            add(subscription);
            session.acknowledge();
        } else {
            connection.fail(
                    ProtocolError.MAX_SUBSCRIPTIONS, null, connection.heap().refusal("subscription refused"));
        }
    }

    private void denySubscription(byte[] subject, byte @Nullable [] queue, byte[] sid) {
        String quoted = Subjects.quote(subject);
        String quotedQueue = queue == null ? "" : Subjects.quote(queue);
        String text = "Subscription Violation - Subject " + Secrets.redactTraffic(quoted)
                + (queue == null ? "" : ", Queue: " + quotedQueue) + ", SID " + text(sid);
        connection.reject(
                ControlLines.subscribeDenied(quoted, quotedQueue),
                Level.ERROR,
                connection.denial(RefusalCause.SUBSCRIPTION_DENIED).of(text));
    }

    /** It does not become a subscription, which monitoring and other servers would show. */
    private void prove(byte[] proof) {
        if (inboxes.isFull()) {
            connection.fail(ProtocolError.MAX_SUBSCRIPTIONS);
        } else {
            inboxes = inboxes.with(proof);
            session.acknowledge();
        }
    }

    OwnedInboxes inboxes() {
        return inboxes;
    }

    /** {@code UNSUB sid [max]}. */
    void unsubscribe(Arguments arguments) {
        Subscription subscription = find(arguments.copy(0));
        session.acknowledge();
        if (subscription != null) {
            long max = arguments.count() == 2 ? max(arguments.copy(1)) : 0;
            subscription.deliveredMax(max);
            if (max == 0 || subscription.delivered() >= max) {
                remove(subscription);
            }
        }
    }

    /** Parses the message limit; returns 0 (unsubscribe immediately) unless it is a positive number of at most nine digits. */
    private static long max(byte[] digits) {
        if (digits.length > MAX_DIGITS) {
            return 0;
        }
        long value = 0;
        for (byte b : digits) {
            if (b < '0' || b > '9') {
                return 0;
            }
            value = value * 10 + b - '0';
        }
        return value;
    }

    private void add(Subscription subscription) {
        Map<Sid, Subscription> map = bySid;
        if (map == null) {
            map = new ConcurrentHashMap<>(FIRST_CAPACITY);
            bySid = map;
        }
        map.put(new Sid(subscription.sid()), subscription);
        count = map.size();
        connection.heap().subscribe(login.account().interest(), subscription, 0);
    }

    void remove(Subscription subscription) {
        Map<Sid, Subscription> map = bySid;
        if (map != null && map.remove(new Sid(subscription.sid()), subscription)) {
            count = map.size();
            forget(subscription);
        }
    }

    /** See {@link ClientProtocol#withdrawFromConsumers}. It takes only one step, so as not to block the event loop. */
    boolean withdrawFromConsumers() {
        List<Subscription> readers =
                all().stream().filter(Subscription::readsConsumer).limit(STEP).toList();
        readers.forEach(reader -> login.account().interest().withdraw(reader));
        return !readers.isEmpty();
    }

    /** Stops delivery to all subscriptions immediately. Many subscriptions are removed in steps, so as not to block the event loop. */
    void removeAll() {
        Map<Sid, Subscription> map = bySid;
        if (map != null) {
            bySid = null;
            count = 0;
            map.values().forEach(Subscription::close);
            forgetSome(map.values().iterator(), login.account().interest());
        }
    }

    private void forgetSome(Iterator<Subscription> rest, Interest interest) {
        for (int i = 0; i < STEP && rest.hasNext(); i++) {
            Subscription subscription = rest.next();
            rest.remove(); // or the map would keep it until the last step, although it no longer counts
            connection.heap().unsubscribe(interest, subscription);
            trace.subscriptionEnded(subscription);
        }
        if (rest.hasNext()) {
            connection.loop().executeNext(() -> forgetSome(rest, interest));
        }
    }

    private void forget(Subscription subscription) {
        connection.heap().unsubscribe(login.account().interest(), subscription);
        trace.subscriptionEnded(subscription);
    }

    /** Removes the subscriptions that the changed permissions no longer allow. */
    void permissionsChanged() {
        Map<Sid, Subscription> map = bySid;
        if (map == null) {
            return;
        }
        for (Subscription subscription : map.values()) {
            byte[] queue = subscription.queue();
            if (!login.maySubscribe(subscription.subject(), queue)) {
                remove(subscription);
                String quotedQueue = queue == null ? "" : Subjects.quote(queue);
                String quoted = Subjects.quote(subscription.subject());
                String quotedSid = Subjects.quote(subscription.sid());
                String text = "Removed sub " + quoted + (queue == null ? "" : " using queue " + quotedQueue) + " (sid "
                        + quotedSid + ") for " + login.logUser() + " - not authorized";
                connection.reject(
                        ControlLines.subscriptionRemoved(quoted, quotedQueue, quotedSid),
                        Level.INFO,
                        connection.denial(RefusalCause.SUBSCRIPTION_DENIED).of(text));
            }
        }
    }

    private @Nullable Subscription find(byte[] sid) {
        Map<Sid, Subscription> map = bySid;
        return map == null ? null : map.get(new Sid(sid));
    }

    int count() {
        return count;
    }

    /** A copy for monitoring. Any thread. */
    List<Subscription> all() {
        Map<Sid, Subscription> map = bySid;
        return map == null ? List.of() : List.copyOf(map.values());
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
