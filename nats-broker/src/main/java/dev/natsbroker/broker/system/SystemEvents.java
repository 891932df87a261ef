package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.leaf.LeafWatcher;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.connection.ClientWatcher;
import dev.natsbroker.broker.connection.ClosedClient;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.JsonObject;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.subject.Matches;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes system events: connects and disconnects of clients and leaf nodes, changed connection counts of accounts, the server's statistics,
 * and its shutdown. Thread-safe.
 */
final class SystemEvents implements ClientWatcher, LeafWatcher {
    private static final long FIRST_BEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long BEAT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** After this many heartbeats, all accounts with connections are reported again. */
    private static final int BEATS_PER_ROUND = 3;

    private static final long GATHERING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final SystemContext context;
    private final Account system;
    private final Lane lane;
    private final ServerIdentity server;
    private final ServerStats figures;
    private final EventInterest interest = new EventInterest(this::begin, this::publishStatsSoon);
    /** Accounts whose connections have changed since they were last reported. Owned by the lane, as are the following fields. */
    private final Set<String> changed = new LinkedHashSet<>();

    private boolean beating;
    private int beats;
    private boolean areStatsDue;

    /** Statistics sent after the shutdown event would make other servers count this one again. */
    private boolean hasLeft;

    /** Events for {@code system}; {@link #follow} starts them. */
    SystemEvents(SystemContext context, Account system, ServerIdentity server, ServerStats figures) {
        this.context = context;
        this.system = system;
        this.lane = context.lane();
        this.server = server;
        this.figures = figures;
    }

    void follow() {
        system.interest().follow(interest::isForEvents, interest);
        context.view().accounts().watchLeafNodes(this::leafNodesChanged);
    }

    /** Subscriptions that {@code sink} makes from now on do not count as interest in events. */
    void ignore(MessageSink sink) {
        interest.ignore(sink);
    }

    // ---- clients and leaf nodes ----

    @Override
    public void loggedIn(MessageSender client) {
        if (interest.isPresent()) {
            loggedIn(client.describe());
        }
    }

    @Override
    public void loggedIn(SenderInfo peer) {
        if (interest.isPresent()) {
            lane.execute(() -> {
                changed(peer.account());
                publishIfHeard(
                        "$SYS.ACCOUNT." + peer.account() + ".CONNECT",
                        () -> server.event("client_connect", Map.of("client", describe(peer, peer.account(), null))));
            });
        }
    }

    @Override
    public void closed(ClosedClient closed) {
        if (interest.isPresent()) {
            closed(closed.client().origin(), trafficOf(closed), closed.reason());
        }
    }

    @Override
    public void closed(SenderInfo peer, PeerTraffic traffic, CloseReason reason) {
        boolean isRejected = reason == CloseReason.AUTHENTICATION_FAILURE;
        String account = peer.account();
        if (!interest.isPresent()) {
            return;
        }
        Instant stop = context.view().now();
        lane.execute(() -> {
            if (isRejected) {
                send(ofServer("CLIENT.AUTH.ERR"), disconnect(peer, account, traffic, stop, reason.text()));
            } else {
                changed(account);
            }
            publishIfHeard(
                    "$SYS.ACCOUNT." + account + ".DISCONNECT",
                    () -> disconnect(peer, account, traffic, stop, reason.text()));
        });
    }

    @Override
    public void rejectedByService(ClosedClient client, Account account, String reason) {
        rejectedByService(client.client().origin(), account, reason);
    }

    /** The operator of the auth callout may have no access to the server's log, which is the only other place that has the reason. */
    @Override
    public void rejectedByService(SenderInfo peer, Account account, String reason) {
        Instant stop = context.view().now();
        lane.execute(() -> context.publish(
                account,
                "$SYS.ACCOUNT.CLIENT.AUTH.ERR",
                "",
                disconnect(peer, account.name(), PeerTraffic.NONE, stop, reason)));
    }

    /** Servers always subscribe to some of each other's events, but not to these, of which there may be thousands per second. */
    private void publishIfHeard(String subject, Supplier<byte[]> event) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        Matches<Subscription> listeners = system.interest().match(bytes, 0, bytes.length);
        if (listeners.plainCount() + listeners.groupCount() > 0) {
            send(subject, event.get());
        }
    }

    private static PeerTraffic trafficOf(ClosedClient closed) {
        ClientSnapshot.Traffic traffic = closed.client().traffic();
        return new PeerTraffic(traffic.inMessages(), traffic.inBytes(), traffic.outMessages(), traffic.outBytes());
    }

    private byte[] disconnect(SenderInfo peer, String account, PeerTraffic traffic, Instant stop, String reason) {
        JsonObject members = new JsonObject()
                .with("client", describe(peer, account, stop))
                .with("sent", ServerStats.Count.received(traffic)) // as the client sees it
                .with("received", ServerStats.Count.sent(traffic))
                .with("reason", reason);
        return server.event("client_disconnect", members);
    }

    private static JsonObject describe(SenderInfo client, String account, @Nullable Instant stop) {
        JsonObject json = client.toJson(account, null);
        if (stop != null) {
            json.withNonEmpty("rtt", Math.max(0, client.roundTripNanos())).with("stop", stop);
        }
        SignedUser signed = client.signed();
        if (signed != null) {
            json.withNonEmpty("jwt", signed.jwt()).with("issuer_key", signed.issuerKey());
        }
        return json.with("name_tag", client.accountName())
                .withNonEmpty("tags", signed == null ? null : signed.tags())
                .with("kind", client.type().equals(SenderInfo.LEAF_NODE) ? "Leafnode" : "Client")
                .withNonEmpty("client_type", client.type())
                .withNonEmpty("client_id", client.mqttClient());
    }

    // ---- accounts ----

    private void leafNodesChanged(Account account) {
        if (interest.isPresent()) {
            lane.execute(() -> changed(account.name()));
        }
    }

    /** Many clients may connect at once, so an account is reported after a short delay, once for all of them. The default account never is. */
    private void changed(String account) {
        if (account.equals(Account.DEFAULT_NAME)) {
            return;
        }
        if (changed.isEmpty()) {
            lane.timers().after(GATHERING_NANOS, this::tellOfAccounts);
        }
        changed.add(account);
    }

    private void tellOfAccounts() {
        List<String> accounts = List.copyOf(changed);
        changed.clear();
        context.worker()
                .execute(() -> accounts.forEach(account -> {
                    byte[] event = figures.connections(account);
                    if (event != null) {
                        lane.execute(() -> {
                            send("$SYS.ACCOUNT." + account + ".SERVER.CONNS", event);
                            send("$SYS.SERVER.ACCOUNT." + account + ".CONNS", event); // the legacy subject
                        });
                    }
                }));
    }

    /** {@inheritDoc} As in nats-server, that is an event in a super-cluster only. */
    @Override
    public void extended(Account account) {
        if (interest.isPresent() && context.view().options().gateway().enabled()) {
            String name = account.name();
            lane.execute(() -> send("$SYS.ACCOUNT." + name + ".LEAFNODE.CONNECT", server.message("acc", name)));
        }
    }

    // ---- the server ----

    /** Called when events get their first subscriber. */
    private void begin() {
        lane.execute(() -> {
            if (!beating) {
                beating = true;
                beatAfter(FIRST_BEAT_NANOS);
            }
        });
    }

    /** The pause doubles up to the usual one, so that those who watch a cluster form need not wait that long. */
    private void beatAfter(long pauseNanos) {
        lane.timers().after(pauseNanos, () -> beat(Math.min(2 * pauseNanos, BEAT_NANOS)));
    }

    private void beat(long nextPauseNanos) {
        beating = interest.isPresent();
        if (!beating) {
            return;
        }
        publishStats();
        if (nextPauseNanos == BEAT_NANOS && ++beats % BEATS_PER_ROUND == 0) {
            context.view().accounts().all().stream()
                    .filter(account ->
                            account.connections() + account.leafNodes().here() > 0)
                    .forEach(account -> changed(account.name()));
        }
        beatAfter(nextPauseNanos);
    }

    /**
     * Publishes the statistics for a server that may not know this one yet. Many servers may join at once, so they are sent after a short
     * delay, once for all. Callable from any thread.
     */
    void publishStatsSoon() {
        lane.execute(() -> {
            if (!areStatsDue) {
                areStatsDue = true;
                lane.timers().after(FIRST_BEAT_NANOS, () -> {
                    areStatsDue = false;
                    publishStats();
                });
            }
        });
    }

    /** Runs on the worker, like the account events: nats-server complains about a server whose events are out of sequence. */
    private void publishStats() {
        context.worker().execute(() -> {
            byte[] event = figures.statsz();
            lane.execute(() -> {
                if (!hasLeft) {
                    send(ofServer("STATSZ"), event);
                }
            });
        });
    }

    /** Announces that the server is leaving; returns once the event is sent. */
    void leaving(String how) {
        if (interest.isPresent()) {
            lane.ask(() -> {
                        hasLeft |= how.equals("SHUTDOWN");
                        send(ofServer(how), GoJson.compact(server));
                        lane.endBatch(); // its connections may be closed right after
                        return true;
                    })
                    .join();
        }
    }

    /** Publishes an event of this server, if it has a subscriber; {@code event} is the end of its subject. */
    void publish(String event, String type, Object members) {
        if (interest.isPresent()) {
            lane.execute(() -> send(ofServer(event), server.event(type, members)));
        }
    }

    private void send(String subject, byte[] event) {
        context.publish(system, subject, "", event);
    }

    private String ofServer(String event) {
        return "$SYS.SERVER." + context.view().serverId() + '.' + event;
    }
}
