package dev.natsbroker.broker.replication.network;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.Hashes;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.replication.PeerNetwork;
import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Carries the messages of replicas on the subjects {@code $NRG.JVM.domain.server.topic} of the system account, so that the TLS and the
 * authorization of routes and gateways apply. Messages to one server keep their order while its connection lasts. Thread-safe.
 */
public final class SystemNetwork implements PeerNetwork, AutoCloseable {
    private static final String EVERYBODY = "all";
    private static final int HASH_LENGTH = 12;

    private final String prefix;
    private final Outbox.Sender sender;
    private final Inbox inbox;
    private final List<Subscription> subscriptions;
    private final Map<String, Outbox> outboxes = new ConcurrentHashMap<>();
    private final Outbox toEverybody;
    private volatile boolean isClosed;

    /** Joins the servers of {@code domain}. */
    public SystemNetwork(
            String serverName,
            @Nullable String domain,
            Account system,
            List<LoopContext> loops,
            RandomGenerator random,
            ServerLog log) {
        this.prefix = "$NRG.JVM." + hash(domain == null ? "" : domain) + ".";
        this.inbox = new Inbox(log);
        MessageSource withoutEcho = new MessageSource(ConnectionKind.SYSTEM, inbox);
        this.sender =
                new Outbox.Sender(serverName, system, withoutEcho, loops.get(0), new AtomicLong(random.nextLong()));
        this.toEverybody = new Outbox(sender, addressOf(EVERYBODY));
        this.subscriptions = List.of(subscribe(hash(serverName)), subscribe(EVERYBODY));
    }

    private static String hash(String name) {
        return Hashes.shortName(name, HASH_LENGTH);
    }

    private String addressOf(String token) {
        return prefix + token + ".";
    }

    private Subscription subscribe(String token) {
        Subscription subscription =
                new Subscription(inbox, PeerLinks.filterOf(addressOf(token)), null, token.getBytes(US_ASCII));
        sender.account().interest().add(subscription);
        return subscription;
    }

    @Override
    public void send(String server, String topic, List<ByteBuffer> parts) {
        if (!isClosed) {
            if (!outboxes.containsKey(server)) {
                // A new server may replace one of another name, whose outbox keeps a buffer and the closed route.
                outboxes.values().removeIf(Outbox::isUnused);
            }
            outboxes.computeIfAbsent(server, name -> new Outbox(sender, addressOf(hash(name))))
                    .add(topic, parts);
        }
    }

    @Override
    public void broadcast(String topic, byte[] message) {
        if (!isClosed) {
            toEverybody.add(topic, List.of(ByteBuffer.wrap(message)));
        }
    }

    @Override
    public Runnable listen(String topic, Receiver receiver) {
        return inbox.listen(topic, receiver);
    }

    /** Accepts no more messages; those already queued are still sent. */
    @Override
    public void close() {
        isClosed = true;
        for (Subscription subscription : subscriptions) {
            if (!subscription.isClosed()) {
                sender.account().interest().remove(subscription);
                subscription.close();
            }
        }
    }
}
