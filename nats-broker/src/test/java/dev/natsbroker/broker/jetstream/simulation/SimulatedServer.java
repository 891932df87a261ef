package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.config.LimitOptions;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.api.ApiContext;
import dev.natsbroker.broker.jetstream.api.JetStreamApi;
import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.cluster.ClusterParts;
import dev.natsbroker.broker.jetstream.cluster.PublishRights;
import dev.natsbroker.broker.jetstream.engine.FaultyServers;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamInterceptor;
import dev.natsbroker.broker.jetstream.engine.JetStreamSetup;
import dev.natsbroker.broker.jetstream.engine.LaneFactory;
import dev.natsbroker.broker.jetstream.engine.ServerNames;
import dev.natsbroker.broker.jetstream.engine.disk.StorageParts;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncExecutor;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.peer.LinkRoundTrips;
import dev.natsbroker.broker.jetstream.peer.PeerGate;
import dev.natsbroker.broker.jetstream.peer.Topology;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.takeover.MemberTakeover;
import dev.natsbroker.broker.jetstream.takeover.Takeover;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.operation.OperationStatus;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.replication.Parts;
import dev.natsbroker.broker.replication.PeerNetwork;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.RouterPublishers;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.FairExecutor;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.vitals.AgreedClock;
import dev.natsbroker.broker.vitals.DiskVitals;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One life of a server over a simulated disk: the engine, its API and its part in the cluster. It ends when the disk's image is taken. */
final class SimulatedServer implements PeerNetwork, ServerLog, BrokerClock {

    static final Path STORE = Path.of("/data").toAbsolutePath();

    private static final Pattern SOURCE_SUBJECT = Pattern.compile("\\$JS\\.[SM]\\.\\w+");
    private static final JournalOptions JOURNAL =
            new JournalOptions(8_192, 1_024, 4_096, 8, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1));

    private static final Instant EPOCH = Instant.parse("2026-01-01T00:00:00Z");

    final String name;
    final SimulatedDisk disk;
    final BusyThread streamThread;
    long syncedAt;
    long pausedUntil;
    private long pausedFrom;

    /** Whether commit notifications are withheld from the server. */
    boolean isLagging;

    /** Whether its questions and answers are lost; heartbeats and logs are not. */
    boolean losesCalls;

    /** Whether only its requests for what its stores lack are lost. */
    boolean losesRepairs;

    /** Whether nobody hears from it which groups it serves; its logs work. */
    boolean losesHeartbeats;

    int sentCalls;

    /** How many bytes of questions and answers it has got. */
    long receivedCallBytes;

    /** The name of its cluster in a super-cluster. */
    String cluster = "C";
    /** How far its clock is ahead. */
    Duration clockError;

    private final World world;
    final Account account = new Account("A", false);
    private final Map<String, Receiver> receivers = new HashMap<>();
    /** When the last message arrives at each server: none overtakes it. */
    private final Map<String, Long> arrivals = new HashMap<>();

    private final Set<String> routedSources = new HashSet<>();
    private final Set<String> ownSources = new HashSet<>();
    private final HeardLeaders leaders;
    private final Router ofClient;
    private final Lane control;
    private ClusterNode node;
    private JetStream engine;
    private boolean isKilled;
    private boolean isReceiving;
    private long lastArrival;

    SimulatedServer(World world, String name, SimulatedDisk disk) {
        this.world = world;
        this.name = name;
        this.disk = disk;
        this.streamThread = new BusyThread(new SimulatedThread(world, this));
        this.leaders = new HeardLeaders(world);
        this.ofClient = router(0);
        Duration randomError = Duration.ofHours(world.random.nextInt(8) == 0 ? world.random.nextInt(-3, 4) : 0);
        this.clockError = Objects.requireNonNullElse(world.clockErrorAtStart, randomError);
        this.control = Lane.on(new SimulatedThread(world, this), "control", this, failure -> {
            throw new AssertionError("The control lane of " + name + " failed", failure);
        });
    }

    private Router router(int thread) {
        return new Router(new DeliveryBatch(thread, () -> {}), world.random);
    }

    void start(Consensus consensus, int expected, Consumer<Message> client) throws IOException {
        JetStreamOptions options = JetStreamOptions.builder()
                .encryption(
                        new EncryptionOptions(world.encrypting.contains(name) ? "key of " + name : null, null, null))
                .enabled(true)
                .storeDirectory(STORE)
                .maxFileBytes(1L << 40)
                .maxMemoryBytes(1L << 20)
                .build();
        AgreedClock clock = new AgreedClock(this);
        List<BusyThread> hosts = new ArrayList<>(List.of(streamThread));
        List<RouterPublishers> ofLanes = new ArrayList<>(List.of(new RouterPublishers(router(1))));
        for (int count = world.lanes.getAsInt(); hosts.size() < count; ) {
            ofLanes.add(new RouterPublishers(router(2 + hosts.size()))); // after that of the control lane
            hosts.add(streamThread.companion(new SimulatedThread(world, this)));
        }
        if (hosts.size() > 1) {
            world.tell(name + " has " + hosts.size() + " lanes");
        }
        LaneFactory lanes = new LaneFactory(
                options, hosts, ofLanes, clock, world.random, this, JetStreamInterceptor.NONE, new MemoryWatch(this));
        LaneIntake intake = lanes.intake(control);
        engine = JetStream.start(new JetStreamSetup(
                options,
                new ServerNames(name, name, null),
                LimitOptions.defaults(),
                control,
                intake,
                lanes,
                false,
                clock,
                world.random,
                this,
                disk,
                storage(),
                () -> null));
        BrokerOptions takeover = world.takingOver.get(name);
        node = new ClusterNode(
                engine,
                new ClusterParts(
                        new PeerGate(this),
                        consensus,
                        world,
                        world.any(world.checkpointBytes),
                        world.fullGroupsOnDisk,
                        () -> topology(expected),
                        LinkRoundTrips.of(() -> null),
                        account.heap(),
                        List::of,
                        () -> world.returnsLeaders,
                        unknown -> {},
                        (in, advisory) -> {}),
                clock,
                takeover == null ? null : MemberTakeover.check(new Takeover(engine, disk, takeover)));
        control.execute(() -> {
            RouterPublishers publishers = new RouterPublishers(router(2));
            ApiContext context = new ApiContext(
                    control,
                    intake,
                    new FairExecutor(control),
                    clock,
                    new Nuid(world.random)::next,
                    this,
                    options,
                    name,
                    "2.15.1");
            new JetStreamApi(context, publishers::of, node, sender -> PublishRights.ALL)
                    .serve(account, engine.enable(account, world.accountLimits).join());
            control.atBatchEnd(publishers::flush);
            node.start();
        });
        // Dead letters with their acknowledgements, and what sources exchange with their origins.
        List.of("dead.>", "_R_.>", "$JS.API.CONSUMER.CREATE.>", "$JSC.R.>", "$JS.FC.>")
                .forEach(this::route);
        MessageSink replies = (message, subscription, batch) -> {
            if (FaultyServers.denies(message, batch)) {
                return false;
            }

            if (isAlive()) {
                trace("answers", message);
                client.accept(message);
            }
            return true;
        };
        account.interest()
                .add(new Subscription(replies, "_R.>".getBytes(StandardCharsets.UTF_8), null, new byte[] {'1'}));
    }

    /** Forwards what this server publishes on {@code filter} to the others, as a route does. */
    private Subscription route(String filter) {
        MessageSink route = (message, subscription, batch) -> {
            if (!isReceiving) {
                if (filter.contains("CREATE")) {
                    SOURCE_SUBJECT
                            .matcher(new String(
                                    message.buffer(),
                                    message.bodyOffset(),
                                    message.bodyLength(),
                                    StandardCharsets.UTF_8))
                            .results()
                            .forEach(each -> ownSources.add(each.group()));
                }
                world.servers.values().stream()
                        .filter(other -> other != this && world.carries(this, other))
                        .forEach(other -> other.receiveSoon(copyOf(message), batch.marks()));
            }
            return true;
        };
        Subscription subscription =
                new Subscription(route, filter.getBytes(StandardCharsets.UTF_8), null, new byte[] {'2'});
        account.interest().add(subscription);
        return subscription;
    }

    /** A durable consumer takes no other deliver subject while its present one has interest. */
    private void routeWhileSubscribed(String subject, Subscription route) {
        if (isAlive()
                && world.servers.values().stream()
                        .anyMatch(other ->
                                other.isAlive() && other.ownSources.contains(subject) && other.listensTo(subject))) {
            world.after(Duration.ofSeconds(1), Runnable::run, () -> routeWhileSubscribed(subject, route));
        } else {
            account.interest().remove(route);
        }
    }

    /** In order, as over a route. */
    private void receiveSoon(OutboundMessage message, @Nullable SuccessorMarks marks) {
        lastArrival = Math.max(lastArrival, world.soon(5));
        world.at(lastArrival, () -> {
            if (isAlive()) {
                Matcher source =
                        SOURCE_SUBJECT.matcher(new String(message.view().buffer(), StandardCharsets.UTF_8));
                if (source.find() && !ownSources.contains(source.group()) && routedSources.add(source.group())) {
                    // A push consumer waits for interest in its very subject, which follows its response.
                    world.after(
                            Duration.ofMillis(100),
                            Runnable::run,
                            () -> routeWhileSubscribed(source.group(), route(source.group())));
                }
                QueueNames names = new QueueNames();
                if (marks != null) {
                    marks.addTo(names);
                }
                publish(message, MessageSource.ofServer(ConnectionKind.ROUTE, null, names));
            }
        });
    }

    private static OutboundMessage copyOf(Message message) {
        byte[] bytes = message.buffer();
        int body = message.bodyOffset();
        int payload = body + message.headersLength();
        return new OutboundMessage()
                .to(message.subjectBuffer(), message.subjectOffset(), message.subjectLength())
                .shownAs(message.shownBuffer(), message.shownOffset(), message.shownLength())
                .reply(bytes, message.replyOffset(), message.replyLength())
                .body(
                        Arrays.copyOfRange(bytes, body, payload),
                        Arrays.copyOfRange(bytes, payload, body + message.bodyLength()));
    }

    private void trace(String event, Message message) {
        world.trace(
                name,
                event,
                part(message.subjectBuffer(), message.subjectOffset(), message.subjectLength()),
                part(message.buffer(), message.replyOffset(), message.replyLength()),
                part(message.buffer(), message.bodyOffset(), message.bodyLength()));
    }

    private static byte[] part(byte[] bytes, int offset, int length) {
        return Arrays.copyOfRange(bytes, offset, offset + length);
    }

    private StorageParts storage() {
        SimulatedThread thread = new SimulatedThread(world, this);
        SyncExecutor sync = new SyncExecutor() {
            @Override
            public void execute(Runnable force) {
                world.afterSync(SimulatedServer.this, () -> thread.execute(force));
            }

            @Override
            public void executeLater(Runnable work) {
                execute(work);
            }
        };
        Executor background = task -> {
            if (node == null || thread.isCurrent() && world.takingOver.containsKey(name)) {
                task.run(); // a start waits for its helpers, and so does a conversion
            } else {
                world.at(world.soon(5), () -> sync.execute(task));
            }
        };
        FileStoreOptions smallFiles = new FileStoreOptions(1_024, 256, 1 << 20, 2, world.indexes);
        return new StorageParts(
                JOURNAL.withBlobs(world.blobs),
                smallFiles,
                world.compressing.contains(name),
                lane -> sync,
                background,
                UnaryOperator.identity(),
                world.secrets,
                () -> {});
    }

    private Topology topology(int expected) {
        Set<String> connected = world.servers.values().stream()
                .filter(other -> world.connects(this, other))
                .map(other -> other.name)
                .collect(Collectors.toSet());
        return new Topology(cluster, expected, connected.size(), connected, Topology.Gateways.NONE, false);
    }

    DiskVitals diskVitals() {
        return engine.diskVitals();
    }

    long storedBytes() {
        return engine.usage().used(false);
    }

    boolean isAlive() {
        return !isKilled && !disk.isImageTaken();
    }

    private void overhear(String topic, byte[] message) {
        if (topic.equals("heartbeat")) {
            leaders.hear(message);
        }
    }

    boolean isMetaLeader() {
        return node.member() != null && node.member().meta().group().isLeader();
    }

    boolean missesLeaderOf(String stream) {
        StreamRecord known = node.member().meta().catalog().find(new StreamKey(account.name(), stream));
        return known != null && leaders.isMissed(known.assignment().group(), pausedFrom, pausedUntil);
    }

    void pause(long nanos) {
        pausedFrom = isPaused() ? pausedFrom : world.nanoTime();
        pausedUntil = world.nanoTime() + nanos;
    }

    boolean isPaused() {
        return world.nanoTime() < pausedUntil;
    }

    void kill() {
        isKilled = true;
    }

    /** Leaves the cluster as a server does that is asked to stop. */
    CompletableFuture<?> stop() {
        return control.ask(node::stop).thenCompose(stopping -> stopping).thenRun(this::kill);
    }

    ClusterFigures figures() {
        CompletableFuture<ClusterFigures> figures = node.figures();
        world.runUntil(Duration.ofSeconds(10), figures::isDone);
        return figures.getNow(ClusterFigures.UNFOUNDED);
    }

    /** The operations that it drives now. */
    List<OperationStatus> operations() {
        return engine == null
                ? List.of()
                : engine.lanes().stream()
                        .flatMap(lane -> lane.operations().list().stream())
                        .toList();
    }

    /** Does something on the control lane, and does not wait. */
    void order(Consumer<ClusterNode> work) {
        control.execute(() -> work.accept(node));
    }

    /** Does something on the control lane, and waits for its result. */
    <T> T ask(Function<ClusterNode, CompletableFuture<T>> work) {
        CompletableFuture<T> result = control.ask(() -> work.apply(node)).thenCompose(begun -> begun);
        assertThat(world.runUntil(Duration.ofMinutes(1), result::isDone)).isTrue();
        return result.join();
    }

    /** Does something with the store of a stream that this server leads, on its lane. */
    void withStore(String stream, Consumer<StreamStore> work) {
        ask(any -> engine.account(account.name()).require(stream).ask(running -> {
            work.accept(running.stream().store());
            return true;
        }));
    }

    boolean listensTo(String subject) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        return new RouterPublishers(ofClient).of(account).hasInterest(bytes, 0, bytes.length);
    }

    /** Adds the marks that another server gives a publish which it sends here. */
    void addMarksFor(String subject, QueueNames marks) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        Matches<Subscription> matches = account.interest().match(bytes, 0, bytes.length);
        for (int group = 0; group < matches.groupCount(); group++) {
            if (SuccessorMarks.isGroup(matches.queue(group))) {
                SuccessorMarks.adding(null, matches.queue(group)).addTo(marks);
            }
        }
    }

    void publish(OutboundMessage message) {
        publish(message, MessageSource.SYSTEM);
    }

    void publish(OutboundMessage message, MessageSource source) {
        trace("gets", message.view());
        isReceiving = true;
        ofClient.publish(message.view(), ofClient.cacheOf(account), source);
        isReceiving = false;
        ofClient.batch().flush();
    }

    @Override
    public void send(String server, String topic, List<ByteBuffer> parts) {
        byte[] message = Parts.join(parts);
        world.trace(name, "sends", server, topic, message);
        SimulatedServer other = world.servers.get(server);
        boolean isCall = topic.startsWith("calls");
        sentCalls += isCall ? 1 : 0;
        boolean isLost = isCall
                && (losesCalls
                        || losesRepairs && new String(message, StandardCharsets.ISO_8859_1).contains("repair-page"));
        if (other != null && world.carries(this, other) && !isLost) {
            world.at(
                    arrivals.merge(server, world.soon(3) + (isCall ? world.callDelay.toNanos() : 0), Math::max),
                    () -> other.receivers
                            .getOrDefault(topic, (from, lost) -> {})
                            .receive(name, message));
        }
    }

    @Override
    public void broadcast(String topic, byte[] message) {
        if (losesHeartbeats && topic.equals("heartbeat")) {
            return;
        }
        overhear(topic, message);
        world.servers.keySet().stream()
                .filter(server -> !server.equals(name))
                .forEach(server -> send(server, topic, message));
    }

    @Override
    public Runnable listen(String topic, Receiver receiver) {
        receivers.put(topic, (from, message) -> {
            overhear(topic, message);
            receivedCallBytes += topic.startsWith("calls") ? message.length : 0;
            receiver.receive(from, message);
        });
        return () -> receivers.remove(topic);
    }

    @Override
    public void write(Level level, String text) {
        if (isAlive() && text.contains("JetStream")) {
            world.tell(name + " " + level + " " + text);
            if (level == Level.ERROR
                    || level == Level.FATAL
                    || text.contains(" is damaged")
                    || (level != Level.DEBUG && text.contains(" has failed"))) {
                world.faults.add(name + " " + text);
            }
        }
    }

    @Override
    public boolean isEnabled(Level level) {
        return true;
    }

    @Override
    public long nanoTime() {
        return world.nanoTime();
    }

    @Override
    public Instant now() {
        return EPOCH.plus(clockError).plusNanos(world.nanoTime());
    }
}
