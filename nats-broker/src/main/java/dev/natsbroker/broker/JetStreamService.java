package dev.natsbroker.broker;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.api.ApiContext;
import dev.natsbroker.broker.jetstream.api.JetStreamApi;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.JetStreamInterceptor;
import dev.natsbroker.broker.jetstream.engine.LaneFactory;
import dev.natsbroker.broker.jetstream.engine.ServerNames;
import dev.natsbroker.broker.jetstream.engine.StorageParts;
import dev.natsbroker.broker.jetstream.info.ApiBacklog;
import dev.natsbroker.broker.jetstream.info.ApiStats;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.link.LanePublisher;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.PublishingThreads;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.Durations;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** JetStream within a broker: the engine, the API, and the accounts that are served. */
final class JetStreamService implements JetStreamView {
    private final Lane control;
    private final ExecutorService writer;
    private final JetStream engine;
    private final JetStreamApi api;
    private final Accounts accounts;
    private final DefaultStore defaultStore;
    private final @Nullable Replication replication;
    private final @Nullable ClusterNode node;

    private JetStreamService(
            Lane control,
            ExecutorService writer,
            JetStream engine,
            JetStreamApi api,
            Accounts accounts,
            DefaultStore defaultStore,
            @Nullable Replication replication,
            @Nullable ClusterNode node) {
        this.replication = replication;
        this.node = node;
        this.control = control;
        this.writer = writer;
        this.engine = engine;
        this.api = api;
        this.accounts = accounts;
        this.defaultStore = defaultStore;
    }

    /**
     * Recovers what is stored and serves the accounts.
     *
     * @throws IOException if the store cannot be used
     */
    static JetStreamService start(
            BrokerRuntime broker,
            ControlLane controlLane,
            RandomGenerator random,
            ServerLog log,
            Disk disk,
            JetStreamInterceptor interceptor,
            MemoryWatch memory)
            throws IOException {
        log.info("Starting JetStream");
        BrokerOptions options = broker.options();
        if (options.hasJetStreamCluster()) {
            Replication.requireRaftModule();
        }
        BrokerClock clock = broker.clock();
        List<LoopContext> loops = broker.loops();
        ServerNames names = new ServerNames(
                broker.serverName(), broker.serverId(), options.jetStream().domain());
        long begin = System.nanoTime();
        DefaultStore defaultStore = DefaultStore.of(options, disk);
        int lanes = LaneFactory.laneCount(options.jetStream(), loops.size());
        // In a cluster the event loops carry the heartbeats: thousands of streams that start, or a slow disk, must not
        // look like a dead server.
        JetStreamOptions own = defaultStore.in(
                options.hasJetStreamCluster()
                        ? options.jetStream().toBuilder().lanes(lanes).build()
                        : options.jetStream());
        PublishingThreads threads = loops.get(0).publishingThreads();
        List<AccountPublishers> publishers = new ArrayList<>();
        for (int i = 0; i < lanes; i++) {
            publishers.add(interceptor.publishers(new LanePublisher(threads, random)));
        }
        AccountPublishers ofControl = interceptor.publishers(controlLane.publishers());
        LaneFactory factory = new LaneFactory(own, loops, publishers, clock, random, log, interceptor, memory);
        Lane control = controlLane.lane();
        LaneIntake intake = factory.intake(control);
        JetStream engine;
        try {
            engine = JetStream.start(new JetStream.Setup(
                    own,
                    names,
                    options.limits(),
                    control,
                    intake,
                    factory,
                    options.identity().jetStreamAckV2(),
                    clock,
                    random,
                    log,
                    disk,
                    StorageParts.standard(),
                    broker.accounts()::systemAccount));
        } catch (IOException | RuntimeException e) {
            defaultStore.close();
            throw e;
        }
        Replication replication =
                options.hasJetStreamCluster() ? new Replication(broker, controlLane, random, log, disk) : null;
        ClusterNode node = replication == null ? null : nodeOf(engine, replication, defaultStore);
        ExecutorService writer = broker.machine().occasionalThread("nats-js-answers");
        JetStreamApi api = control.ask(() -> {
                    Nuid ids = new Nuid(random);
                    JetStreamApi made = new JetStreamApi(
                            new ApiContext(
                                    control,
                                    intake,
                                    writer,
                                    clock,
                                    ids::next,
                                    log,
                                    own,
                                    names.name(),
                                    BrokerVersion.COMPATIBLE),
                            ofControl::of,
                            node);
                    control.atBatchEnd(ofControl::flush);
                    return made;
                })
                .join();
        JetStreamService service =
                new JetStreamService(control, writer, engine, api, broker.accounts(), defaultStore, replication, node);
        service.apply(options);
        if (node == null && engine.hasClusterData()) {
            log.warn("JetStream: the store in " + own.dataDirectory()
                    + " has belonged to a cluster. Its replicated streams are not served without"
                    + " cluster, server_name and a system account in the configuration");
        }
        NatsServerStore.warnIfPresent(own.dataDirectory(), disk, log);
        log.info("Took " + Durations.text(System.nanoTime() - begin) + " to start JetStream");
        return service;
    }

    private static ClusterNode nodeOf(JetStream engine, Replication replication, DefaultStore defaultStore)
            throws IOException {
        try {
            return new ClusterNode(engine, replication.parts());
        } catch (IOException | RuntimeException e) {
            replication.close();
            engine.stop();
            defaultStore.close();
            throw e;
        }
    }

    /** Runs {@code task} on the control lane if the server belongs to a JetStream cluster. */
    private void inCluster(Consumer<ClusterNode> task) {
        ClusterNode present = node;
        if (present != null) {
            control.execute(() -> task.accept(present));
        }
    }

    /** The ports for other servers are open. */
    void joinOthers() {
        inCluster(ClusterNode::start);
    }

    /** Hands the streams that this server leads to others. */
    void leaveOthers() {
        inCluster(ClusterNode::leave);
    }

    /** Serves the accounts as the options say; waits until their stored streams take messages, or have stopped. */
    void apply(BrokerOptions options) {
        engine.reconfigure(defaultStore.in(options.jetStream()));
        disableAccountsWithoutJetStream(options);
        List<CompletableFuture<?>> serving = new ArrayList<>();
        for (Account account : accounts.all()) {
            JetStreamAccountOptions limits = options.jetStreamOf(account.name());
            if (limits == null && options.jetStream().defaultDomains().containsKey(account.name())) {
                serving.add(control.ask(() -> leaveToDefaultDomain(account)));
            } else {
                serving.add(control.ask(() -> serve(account, limits)).thenCompose(served -> served));
            }
        }
        CompletableFuture.allOf(serving.toArray(CompletableFuture[]::new)).join();
        if (node != null) {
            control.execute(node::accountsChanged);
        }
    }

    /** An error of this server would come before the answer from there. */
    private boolean leaveToDefaultDomain(Account account) {
        api.stopServing(account.name());
        return true;
    }

    private void disableAccountsWithoutJetStream(BrokerOptions options) {
        CompletableFuture.allOf(engine.accounts().stream()
                        .filter(known -> accounts.find(known.name()) != known.core()
                                || options.jetStreamOf(known.name()) == null)
                        .map(known -> control.ask(() -> disable(known)).thenCompose(stopped -> stopped))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private CompletableFuture<Void> disable(JetStreamAccount account) {
        if (accounts.find(account.name()) == account.core()) {
            api.serveWithout(account.core());
        } else {
            api.stopServing(account.name());
        }
        return engine.disable(account);
    }

    private CompletableFuture<?> serve(Account account, @Nullable JetStreamAccountOptions limits) {
        JetStreamAccount known = engine.account(account.name());
        if (limits == null) {
            api.serveWithout(account);
        } else if (known != null) {
            known.resources().limits(limits);
            if (!api.serves(account)) {
                api.serve(account, known); // not all of its streams could be started
            }
        } else {
            return engine.enable(account, limits).thenAcceptAsync(enabled -> api.serve(account, enabled), control);
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public JetStream engine() {
        return engine;
    }

    @Override
    public ApiStats api() {
        return api.stats();
    }

    @Override
    public ApiStats api(String account) {
        return new ApiStats(0, api.total(account), api.errors(account), 0);
    }

    @Override
    public ApiBacklog backlog() {
        return api.backlog();
    }

    @Override
    public @Nullable ClusterNode cluster() {
        return node;
    }

    /** Tells those who wait, and writes everything. */
    void stop() {
        if (node != null && replication != null) {
            control.ask(node::stop)
                    .thenCompose(stopping -> stopping)
                    .handle((done, failure) -> true)
                    .join();
            replication.close();
        }
        engine.stop();
        writer.shutdownNow();
        defaultStore.close();
    }
}
