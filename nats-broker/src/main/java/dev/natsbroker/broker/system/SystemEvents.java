package dev.natsbroker.broker.system;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.leaf.LeafWatcher;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.connection.ClientWatcher;
import dev.natsbroker.broker.connection.ClosedClient;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.SenderInfo;
import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.subject.Matches;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Tells the system account what happens: clients and leaf nodes that come and go, accounts whose connections change, the server's own figures, its end.
 * Thread-safe.
 */
final class SystemEvents implements ClientWatcher, LeafWatcher {
    private static final long FIRST_BEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long BEAT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** After this many beats, all accounts with connections are reported again. */
    private static final int BEATS_PER_ROUND = 3;

    private static final long GATHERING_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Account system;
    private final Lane lane;
    private final Function<Account, Publisher> publishers;
    private final SystemPublisher publisher;
    private final EventWriter events;
    private final ServerStats figures;
    private final Executor worker;
    private final EventInterest interest = new EventInterest(this::begin, this::tellFiguresSoon);
    /** Accounts whose connections have changed since they were last told of. Owned by the lane, as what follows. */
    private final Set<String> changed = new LinkedHashSet<>();

    private boolean beating;
    private int beats;
    private boolean areFiguresDue;

    /** Figures after its last word would make the others count this server again. */
    private boolean hasLeft;

    /**
     * Events for {@code system}; {@link #follow} begins them.
     *
     * @param publishers the ways to accounts from {@code lane}
     * @param worker reads figures that take long
     */
    SystemEvents(
            Account system,
            Lane lane,
            Function<Account, Publisher> publishers,
            EventWriter events,
            ServerStats figures,
            Executor worker) {
        this.system = system;
        this.lane = lane;
        this.publishers = publishers;
        this.publisher = new SystemPublisher(publishers.apply(system));
        this.events = events;
        this.figures = figures;
        this.worker = worker;
    }

    void follow() {
        system.interest().follow(interest::isForEvents, interest);
        events.view().accounts().watchLeafNodes(this::leafNodesChanged);
    }

    /** Subscriptions that {@code sink} makes from now on are no reason for events. */
    void ignore(MessageSink sink) {
        interest.ignore(sink);
    }

    // ---- clients and leaf nodes ----

    @Override
    public void loggedIn(ClientConnection client) {
        if (interest.isPresent()) {
            loggedIn(client.snapshot(false).origin());
        }
    }

    @Override
    public void loggedIn(SenderInfo peer) {
        if (interest.isPresent()) {
            lane.execute(() -> {
                changed(peer.account());
                publishIfHeard(
                        "$SYS.ACCOUNT." + peer.account() + ".CONNECT",
                        () -> events.write("client_connect", json -> writeClient(json, peer, peer.account(), null)));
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
        boolean isTurnedAway = reason == CloseReason.AUTHENTICATION_FAILURE;
        String account = peer.account();
        if (!interest.isPresent()) {
            return;
        }
        Instant stop = events.view().now();
        lane.execute(() -> {
            if (isTurnedAway) {
                publisher.publish(ofServer("CLIENT.AUTH.ERR"), disconnect(peer, account, traffic, stop, reason.text()));
            } else {
                changed(account);
            }
            publishIfHeard(
                    "$SYS.ACCOUNT." + account + ".DISCONNECT",
                    () -> disconnect(peer, account, traffic, stop, reason.text()));
        });
    }

    @Override
    public void refusedByService(ClosedClient client, Account account, String reason) {
        refusedByService(client.client().origin(), account, reason);
    }

    /** Who runs the service may not be able to read the server's log, which is the only other place that says why. */
    @Override
    public void refusedByService(SenderInfo peer, Account account, String reason) {
        Instant stop = events.view().now();
        lane.execute(() -> new SystemPublisher(publishers.apply(account))
                .publish(
                        "$SYS.ACCOUNT.CLIENT.AUTH.ERR",
                        disconnect(peer, account.name(), PeerTraffic.NONE, stop, reason)));
    }

    /** Servers listen to some events of each other all the time, but not to these, of which there may be thousands in a second. */
    private void publishIfHeard(String subject, Supplier<byte[]> event) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        Matches<Subscription> listeners = system.interest().match(bytes, 0, bytes.length);
        if (listeners.plainCount() + listeners.groupCount() > 0) {
            publisher.publish(subject, event.get());
        }
    }

    private static PeerTraffic trafficOf(ClosedClient closed) {
        ClientSnapshot.Traffic traffic = closed.client().traffic();
        return new PeerTraffic(traffic.inMessages(), traffic.inBytes(), traffic.outMessages(), traffic.outBytes());
    }

    private byte[] disconnect(SenderInfo peer, String account, PeerTraffic traffic, Instant stop, String reason) {
        return events.write("client_disconnect", json -> {
            writeClient(json, peer, account, stop);
            writeCount(json, "sent", traffic.inMessages(), traffic.inBytes());
            writeCount(json, "received", traffic.outMessages(), traffic.outBytes());
            json.writeStringProperty("reason", reason);
        });
    }

    private static void writeCount(JsonGenerator json, String name, long messages, long bytes) {
        json.writeObjectPropertyStart(name);
        json.writeNumberProperty("msgs", messages);
        json.writeNumberProperty("bytes", bytes);
        json.writeEndObject();
    }

    private static void writeClient(JsonGenerator json, SenderInfo client, String account, @Nullable Instant stop) {
        json.writeObjectPropertyStart("client");
        json.writeStringProperty("start", GoJson.text(client.start()));
        json.writeStringProperty("host", client.host());
        json.writeNumberProperty("id", client.id());
        json.writeStringProperty("acc", account);
        writeIfGiven(json, "user", client.user());
        writeIfGiven(json, "name", client.name());
        writeIfGiven(json, "lang", client.language());
        writeIfGiven(json, "ver", client.version());
        if (stop != null && client.roundTripNanos() > 0) {
            json.writeNumberProperty("rtt", client.roundTripNanos());
        }
        if (stop != null) {
            json.writeStringProperty("stop", GoJson.text(stop));
        }
        writeToken(json, client);
        json.writeStringProperty("kind", client.type().equals(SenderInfo.LEAF_NODE) ? "Leafnode" : "Client");
        writeIfGiven(json, "client_type", client.type());
        json.writeEndObject();
    }

    private static void writeToken(JsonGenerator json, SenderInfo client) {
        SignedUser signed = client.signed();
        if (signed != null) {
            writeIfGiven(json, "jwt", signed.jwt());
            json.writeStringProperty("issuer_key", signed.issuerKey());
        }
        json.writeStringProperty("name_tag", client.accountName());
        if (signed != null && !signed.tags().isEmpty()) {
            json.writeArrayPropertyStart("tags");
            signed.tags().forEach(json::writeString);
            json.writeEndArray();
        }
    }

    private static void writeIfGiven(JsonGenerator json, String name, @Nullable String value) {
        if (value != null && !value.isEmpty()) {
            json.writeStringProperty(name, value);
        }
    }

    // ---- accounts ----

    private void leafNodesChanged(Account account) {
        if (interest.isPresent()) {
            lane.execute(() -> changed(account.name()));
        }
    }

    /** Many clients may come at once: an account is reported after a moment, for all of them. The default account never is. */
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
        worker.execute(() -> accounts.forEach(account -> {
            byte[] event = figures.connections(account);
            if (event != null) {
                lane.execute(() -> {
                    publisher.publish("$SYS.ACCOUNT." + account + ".SERVER.CONNS", event);
                    publisher.publish("$SYS.SERVER.ACCOUNT." + account + ".CONNS", event); // its old name
                });
            }
        }));
    }

    /** {@inheritDoc} As with nats-server, that is an event in a super-cluster only. */
    @Override
    public void extended(Account account) {
        if (interest.isPresent() && events.view().options().gateway().enabled()) {
            String name = account.name();
            lane.execute(
                    () -> publisher.publish("$SYS.ACCOUNT." + name + ".LEAFNODE.CONNECT", events.writeAccount(name)));
        }
    }

    // ---- the server ----

    /** Somebody begins to listen. */
    private void begin() {
        lane.execute(() -> {
            if (!beating) {
                beating = true;
                lane.timers().after(FIRST_BEAT_NANOS, this::beat);
            }
        });
    }

    private void beat() {
        beating = interest.isPresent();
        if (!beating) {
            return;
        }
        tellFigures();
        beats++;
        if (beats % BEATS_PER_ROUND == 0) {
            events.view().accounts().all().stream()
                    .filter(account ->
                            account.connections() + account.leafNodes().here() > 0)
                    .forEach(account -> changed(account.name()));
        }
        lane.timers().after(BEAT_NANOS, this::beat);
    }

    /** Another server may not know this one yet. Many may come at once: the figures leave after a moment, for all of them. Any thread. */
    void tellFiguresSoon() {
        lane.execute(() -> {
            if (!areFiguresDue) {
                areFiguresDue = true;
                lane.timers().after(FIRST_BEAT_NANOS, () -> {
                    areFiguresDue = false;
                    tellFigures();
                });
            }
        });
    }

    /** By the worker, as the events of accounts: nats-server complains of a server whose events are not in the order of their numbers. */
    private void tellFigures() {
        worker.execute(() -> {
            byte[] event = figures.statsz();
            lane.execute(() -> {
                if (!hasLeft) {
                    publisher.publish(ofServer("STATSZ"), event);
                }
            });
        });
    }

    /** The server is about to leave; returns once the event is on its way. */
    void leaving(String how) {
        if (interest.isPresent()) {
            lane.ask(() -> {
                        hasLeft |= how.equals("SHUTDOWN");
                        publisher.publish(ofServer(how), events.writeServer());
                        lane.endBatch(); // its connections may be closed right after
                        return true;
                    })
                    .join();
        }
    }

    /** Publishes an event of this server, if anybody listens; {@code event} is the end of its subject. */
    void tell(String event, String type, Consumer<JsonGenerator> members) {
        if (interest.isPresent()) {
            lane.execute(() -> publisher.publish(ofServer(event), events.write(type, members)));
        }
    }

    private String ofServer(String event) {
        return "$SYS.SERVER." + events.view().serverId() + '.' + event;
    }
}
