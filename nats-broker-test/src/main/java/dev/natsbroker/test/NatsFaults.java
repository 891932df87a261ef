package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.ClientSnapshot;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Breaks something between the broker and the clients of this test's account; other accounts of the broker notice nothing, unless a
 * server or a link between servers fails.
 *
 * <pre>{@code
 * try (NatsFault fault = faults.losePublishAcks("ORDERS", 1)) {
 *     orders.place(order); // has to publish it once more
 * }
 * }</pre>
 *
 * <p>Each method returns when the fault is in force. What a test does not release is released after it. Thread-safe.
 */
public final class NatsFaults {
    private static final Duration DELAY_MAX = Duration.ofDays(1);

    private final TestBroker broker;
    private final FaultPoints points;
    private final String account;
    private final WatchedAccounts accounts;
    private final Settlement settlement;
    private final Set<NatsFault> faults = ConcurrentHashMap.newKeySet();
    private final List<String> refusedPublish = new CopyOnWriteArrayList<>();
    private final List<String> refusedSubscribe = new CopyOnWriteArrayList<>();

    NatsFaults(TestBroker broker, String account, WatchedAccounts accounts) {
        this.broker = broker;
        this.points = broker.faultPoints();
        this.account = account;
        this.accounts = accounts;
        this.settlement = new Settlement(broker.cluster());
    }

    /**
     * Breaks something in another account, one that the broker's configuration or its operator has made.
     *
     * @param name its name; in operator mode its public key
     * @throws IllegalArgumentException if there is none
     */
    public NatsFaults inAccount(String name) {
        return accounts.watch(name).faults();
    }

    /** Ends the connections of all clients; they may connect again at once. Returns how many there were. */
    public int disconnectAll() {
        return close(client -> true, CloseReason.KICKED);
    }

    /**
     * Ends the connections of the clients that gave themselves this name (jnats: {@code connectionName}); they may connect again at
     * once. Returns how many there were.
     *
     * @throws IllegalArgumentException if no such client is connected
     */
    public int disconnect(String clientName) {
        return closeNamed(clientName, CloseReason.KICKED);
    }

    /**
     * Treats the clients of this name as slow consumers: the broker cuts them off and counts them as such, as if too much had waited
     * for them. Returns how many there were.
     *
     * @throws IllegalArgumentException if no such client is connected
     */
    public int slowConsumer(String clientName) {
        return closeNamed(clientName, CloseReason.SLOW_CONSUMER_PENDING_BYTES);
    }

    private int closeNamed(String name, CloseReason reason) {
        int count = close(client -> name.equals(client.name()), reason);
        if (count == 0) {
            throw noClient(name);
        }
        return count;
    }

    private IllegalArgumentException noClient(String name) {
        List<String> names = clients().stream()
                .map(ClientSnapshot::name)
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .toList();
        return new IllegalArgumentException("No client with the name \"" + name + "\" is connected; there are "
                + clients().size() + " clients, with the names " + names);
    }

    private int close(Predicate<ClientSnapshot> which, CloseReason reason) {
        // Chosen first: a client may be at the next server before that one is looked at, and would be closed twice.
        List<ClientConnection> chosen = new ArrayList<>();
        for (NatsBroker server : broker.running()) {
            for (ClientConnection connection : server.view().clients().open()) {
                ClientSnapshot client = connection.snapshot(false);
                if (client.account().equals(account) && which.test(client)) {
                    chosen.add(connection);
                }
            }
        }
        chosen.forEach(connection -> connection.requestClose(reason));
        settlement.await();
        return chosen.size();
    }

    private List<ClientSnapshot> clients() {
        List<ClientSnapshot> clients = new ArrayList<>();
        broker.running().forEach(server -> clients.addAll(clients(server)));
        return clients;
    }

    private List<ClientSnapshot> clients(NatsBroker server) {
        return server.view().clients().open().stream()
                .map(connection -> connection.snapshot(false))
                .filter(client -> client.account().equals(account))
                .toList();
    }

    /**
     * Stops a server of the cluster, as an operator would: its clients go to the other servers. When this is released, the server
     * starts again at the same port, with the streams that it had. Accounts are not spared: they all lose the server.
     *
     * @param number 1 for the first server
     * @throws IllegalArgumentException if there is no such server, or it is stopped already
     * @throws IllegalStateException if the broker is no cluster
     */
    public NatsFault stopServer(int number) {
        TestCluster cluster = requireCluster("stop a server");
        requireRunning(number);
        cluster.stop(number);
        return beginAbsence(number, "stopped");
    }

    /**
     * Ends a server as {@code kill -9} would: it says nothing more to clients and other servers, and writes nothing more to its store. When
     * this is released, the server starts again at the same ports, and recovers its streams.
     *
     * @throws IllegalArgumentException if there is no such server, or it is stopped already
     * @throws IllegalStateException if the broker is no cluster
     */
    public NatsFault killServer(int number) {
        TestCluster cluster = requireCluster("kill a server");
        requireRunning(number);
        cluster.kill(number);
        return beginAbsence(number, "killed");
    }

    /**
     * Stops a server and starts it again, at the same ports and with the same store. Returns when it is back in the cluster.
     *
     * @throws IllegalArgumentException if there is no such server, or it is stopped already
     * @throws IllegalStateException if the broker is no cluster
     */
    public void restartServer(int number) {
        stopServer(number).release();
    }

    private TestCluster requireCluster(String action) {
        if (!broker.cluster().hasNetwork()) {
            throw new IllegalStateException(
                    "Cannot " + action + ": there is only one server; say @EmbeddedNats(servers = 3)");
        }
        return broker.cluster();
    }

    private void requireRunning(int number) {
        if (!server(number).isRunning()) {
            throw new IllegalArgumentException("Server " + number + " is stopped already; release that fault first");
        }
    }

    private NatsFault beginAbsence(int number, String how) {
        TestCluster cluster = broker.cluster();
        TestServer server = cluster.server(number);
        return begin("server " + number + " is " + how, () -> 0, () -> {
            cluster.startAgain(number);
            accounts.include(server.broker());
            server.open();
        });
    }

    /**
     * As {@link #stopServer}, for the server that the client of this name (jnats: {@code connectionName}) is connected to.
     *
     * @throws IllegalArgumentException if no such client is connected
     */
    public NatsFault stopServerOf(String clientName) {
        List<TestServer> servers = broker.cluster().servers();
        for (int i = 0; i < servers.size(); i++) {
            NatsBroker server = servers.get(i).broker();
            if (server.isRunning() && clients(server).stream().anyMatch(client -> clientName.equals(client.name()))) {
                return stopServer(i + 1);
            }
        }
        throw noClient(clientName);
    }

    /**
     * A server by its number, to connect a client to one side of a fault. After each start it is another object with the same address.
     *
     * @throws IllegalArgumentException if there is no such server
     */
    public NatsBroker server(int number) {
        return broker.cluster().server(number).broker();
    }

    /**
     * The number of the server that leads a stream and its consumers, or holds its only replica. During an election it waits for the winner.
     *
     * @throws IllegalArgumentException if there is no such stream
     * @throws IllegalStateException if the broker is no cluster, or the stream has no leader within a minute
     */
    public int leaderOf(String stream) {
        int leader = new Leaders(requireCluster("find a leader")).await(account, stream);
        settle(); // the others learn what a new leader listens to
        return leader;
    }

    /**
     * Cuts the link between two servers: their connection ends, and what is under way is lost. Both keep their clients and their other
     * links. Releasing this heals the link, unless another fault cuts it too.
     *
     * @throws IllegalArgumentException unless these are two servers of the cluster
     * @throws IllegalStateException if the broker is no cluster
     */
    public NatsFault cutLink(int one, int other) {
        ClusterLink link = requireCluster("cut a link").link(one, other);
        return cut("the link between servers " + one + " and " + other + " is cut", List.of(link));
    }

    /**
     * Cuts all links of a server, as {@link #cutLink} does. It goes on serving its own clients.
     *
     * @throws IllegalArgumentException if there is no such server
     * @throws IllegalStateException if the broker is no cluster
     */
    public NatsFault cutOffServer(int number) {
        return cut(
                "server " + number + " is cut off",
                requireCluster("cut off a server").linksOf(number));
    }

    private NatsFault cut(String what, List<ClusterLink> links) {
        broker.cluster().cut(links);
        return begin(what, () -> 0, () -> broker.cluster().heal(links));
    }

    /**
     * Delays everything between two servers, each way, and keeps its order. When this is released, what is under way arrives at once.
     *
     * @param delay in the broker's time: in virtual time nothing arrives until the test has moved the clock that far
     * @throws IllegalArgumentException unless these are two servers of the cluster whose link is not slow yet, and the delay is more than
     *     zero and at most a day
     * @throws IllegalStateException if the broker is no cluster
     */
    public NatsFault slowLink(int one, int other, Duration delay) {
        ClusterLink link = requireCluster("slow a link").link(one, other);
        String name = "the link between servers " + one + " and " + other;
        if (delay.isNegative() || delay.isZero() || delay.compareTo(DELAY_MAX) > 0) {
            throw new IllegalArgumentException(
                    "Cannot slow " + name + " by " + delay + ": use more than zero and at most " + DELAY_MAX);
        }
        if (link.isSlow()) {
            throw new IllegalArgumentException(
                    "Cannot slow " + name + ": it is slow already; release that fault first");
        }
        settle(); // what was sent before is not delayed
        link.delay(delay);
        return begin(name + " takes " + delay, () -> 0, () -> broker.cluster().endDelay(link));
    }

    /** Lets no client connect; those that are connected stay. With {@link #disconnectAll} it looks as if the broker were away. */
    public NatsFault refuseConnections() {
        FaultPoints.AccountFault refusal = points.refuse(account);
        return begin("new connections are refused", refusal::hits, () -> points.admit(refusal));
    }

    /**
     * Reads on, but answers nothing: what clients send is done, and what they would get for it is held back until this is released.
     * New connections are refused meanwhile.
     */
    public NatsFault stopAnswering() {
        FaultPoints.AccountFault silence = points.silence(account);
        FaultPoints.AccountFault refusal = points.refuse(account);
        return begin("nothing is answered", silence::hits, () -> {
            points.admit(refusal);
            points.speak(silence);
        });
    }

    /**
     * Loses the next {@code count} acknowledgements of a stream on their way to publishers: the messages are stored, and nobody is notified.
     */
    public NatsFault losePublishAcks(String stream, int count) {
        return lose(
                count + " acknowledgements of stream " + stream + " are lost",
                new LostAcks(account, stream, null, requirePositive(count)));
    }

    /**
     * Loses the next {@code count} acknowledgements for a consumer on their way from clients: its messages come again. Negative
     * acknowledgements and signs of progress are not counted and not lost.
     */
    public NatsFault loseAcks(String stream, String consumer, int count) {
        return lose(
                count + " acknowledgements for consumer " + consumer + " of stream " + stream + " are lost",
                new LostAcks(account, stream, consumer, requirePositive(count)));
    }

    private static int requirePositive(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("Cannot lose " + count + " acknowledgements: use 1 or more");
        }
        return count;
    }

    private NatsFault lose(String what, LostAcks acks) {
        points.lose(acks);
        return begin(what, acks::lost, () -> points.loseNoMore(acks));
    }

    /**
     * Refuses what clients publish to a subject, which may have wildcards, as if their users had no permission.
     *
     * @throws IllegalArgumentException if {@code subject} is none
     */
    public NatsFault refusePublish(String subject) {
        return refuse("publishing to " + subject + " is refused", refusedPublish, subject);
    }

    /**
     * Refuses subscriptions to a subject, which may have wildcards, as if users had no permission; those that exist are ended with an
     * error.
     *
     * @throws IllegalArgumentException if {@code subject} is none
     */
    public NatsFault refuseSubscribe(String subject) {
        return refuse("subscribing to " + subject + " is refused", refusedSubscribe, subject);
    }

    private NatsFault refuse(String what, List<String> refused, String subject) {
        if (!Subjects.isValid(subject)) {
            throw new IllegalArgumentException("Cannot refuse " + Subjects.quote(subject)
                    + ": it is no subject; use tokens with dots between them, * for one and > for all that follow");
        }
        refused.add(subject);
        applyRefusals();
        return begin(what, () -> 0, () -> {
            refused.remove(subject);
            applyRefusals();
        });
    }

    /** Makes the running servers refuse what is refused now. */
    void applyRefusals() {
        boolean none = refusedPublish.isEmpty() && refusedSubscribe.isEmpty();
        PermissionOptions refused = none
                ? null
                : new PermissionOptions(
                        new SubjectRules(null, refusedPublish), new SubjectRules(null, refusedSubscribe), null);
        accounts.find(account).forEach(each -> each.refuse(refused));
        broker.running().forEach(server -> server.view().clients().refresh());
    }

    private NatsFault begin(String what, IntSupplier hits, Runnable mend) {
        NatsFault fault = new NatsFault(what, hits, released -> {
            faults.remove(released);
            mend.run();
            settle();
        });
        faults.add(fault);
        settle();
        return fault;
    }

    private void settle() {
        if (!broker.running().isEmpty()) {
            settlement.await();
        }
    }

    /** Releases everything. */
    public void releaseAll() {
        List.copyOf(faults).forEach(NatsFault::release);
    }

    /** What is broken now. */
    @Override
    public String toString() {
        return "NatsFaults" + faults;
    }
}
