package dev.natsbroker.broker.server.jetstream;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamKeys;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.jetstream.api.ApiContext;
import dev.natsbroker.broker.jetstream.api.JetStreamApi;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.JetStreamInterceptor;
import dev.natsbroker.broker.jetstream.engine.JetStreamSetup;
import dev.natsbroker.broker.jetstream.engine.LaneFactory;
import dev.natsbroker.broker.jetstream.engine.ServerNames;
import dev.natsbroker.broker.jetstream.engine.disk.StorageParts;
import dev.natsbroker.broker.jetstream.info.ApiBacklog;
import dev.natsbroker.broker.jetstream.info.ApiStats;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.peer.LinkRoundTrips;
import dev.natsbroker.broker.jetstream.peer.Topology;
import dev.natsbroker.broker.jetstream.takeover.MemberTakeover;
import dev.natsbroker.broker.jetstream.takeover.Takeover;
import dev.natsbroker.broker.jwt.AccountChange;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.RelocatableHost;
import dev.natsbroker.broker.link.LanePublisher;
import dev.natsbroker.broker.link.PublishingThreads;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.CompatibleVersion;
import dev.natsbroker.broker.runtime.Durations;
import dev.natsbroker.broker.runtime.FairExecutor;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.vitals.AgreedClock;
import dev.natsbroker.broker.vitals.DiskProbe;
import dev.natsbroker.broker.vitals.DiskVitals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** JetStream within a broker: the engine, the API, and the accounts that are served. */
public final class JetStreamService implements JetStreamView, Service {
    private final Lane control;
    private final ExecutorService writer;
    private final JetStream engine;
    private final JetStreamApi api;
    private final DiskProbe probe;
    private final Accounts accounts;
    private final DefaultStore defaultStore;
    private final @Nullable Replication replication;
    private final @Nullable ClusterNode node;
    private final @Nullable AccountReservations reservations;
    private final Takeover takeover;
    private final boolean converts;
    private final Consumer<String> accountLookup;

    private JetStreamService(
            ServerContext server, Supplier<Topology> topology, LinkRoundTrips links, Consumer<String> accountLookup)
            throws IOException {
        Environment environment = server.environment();
        BrokerOptions options = server.options();
        this.control = server.control().lane();
        this.accounts = server.view().accounts();
        this.accountLookup = accountLookup;
        this.defaultStore = DefaultStore.of(options, environment.disk());
        AgreedClock agreed = new AgreedClock(environment.clock());
        JetStreamSetup setup;
        try {
            setup = setupOf(server, defaultStore, options.hasJetStreamCluster() ? agreed : environment.clock());
            this.engine = JetStream.start(setup, new DiskVitals(environment.machine()::nanoTime));
        } catch (IOException | RuntimeException e) {
            defaultStore.close();
            throw e;
        }
        this.replication = options.hasJetStreamCluster()
                ? new Replication(server, engine.setup().disk())
                : null;
        try {
            this.takeover = new Takeover(engine, environment.disk(), options);
            this.converts = replication == null && takeover.checkStandalone();
            this.node = replication == null
                    ? null
                    : new ClusterNode(
                            engine,
                            replication.parts(topology, links, accountLookup),
                            agreed,
                            MemberTakeover.check(takeover));
        } catch (IOException | RuntimeException e) {
            if (replication != null) {
                replication.close();
            }
            engine.stop();
            defaultStore.close();
            throw e;
        }
        this.reservations = node == null
                ? new AccountReservations(
                        engine, server.log(), options.authorization().operator().isEnabled())
                : null;
        this.writer = environment.machine().occasionalThread("nats-js-answers");
        this.api = startApi(server, setup, writer, node);
        this.probe = engine.newDiskProbe();
    }

    /**
     * Recovers what is stored, and serves the accounts unless {@link #takeOver} has to come first.
     *
     * @param topology what is known of the other servers
     * @param links the connections to them
     * @param accountLookup fetches an account that has streams but is not known here
     * @throws IOException if the store cannot be used
     */
    public static JetStreamService open(
            ServerContext server, Supplier<Topology> topology, LinkRoundTrips links, Consumer<String> accountLookup)
            throws IOException {
        ServerLog log = server.log();
        log.info("Starting JetStream");
        if (server.options().hasJetStreamCluster()) {
            Replication.requireRaftModule();
        }
        long begin = System.nanoTime();
        JetStreamService service = new JetStreamService(server, topology, links, accountLookup);
        if (!service.converts) {
            service.apply(server.options());
        }
        Path store = service.engine.options().dataDirectory();
        if (service.node == null && service.engine.hasClusterData()) {
            log.warn("JetStream: the store in " + store
                    + " has belonged to a cluster. Its replicated streams are not served without"
                    + " cluster, server_name and a system account in the configuration");
        }

        log.info("Took " + Durations.text(System.nanoTime() - begin) + " to start JetStream");
        return service;
    }

    /** Converts what nats-server has left in the store of a standalone server, and serves the accounts. A separate step, so that health can show its progress. */
    public void takeOver(BrokerOptions options) throws IOException {
        if (converts) {
            takeover.runStandalone();
            apply(options);
        }
    }

    @Override
    public @Nullable String takeoverProblem() {
        return takeover.problem();
    }

    private static JetStreamSetup setupOf(ServerContext server, DefaultStore defaultStore, BrokerClock clock) {
        Environment environment = server.environment();
        BrokerOptions options = server.options();
        BrokerView broker = server.view();
        int lanes = LaneFactory.laneCount(options.jetStream(), broker.loops().size());
        // In a cluster the event loops carry the heartbeats: thousands of streams that start, or a slow disk, must not
        // look like a dead server.
        JetStreamOptions own = defaultStore.in(
                options.hasJetStreamCluster()
                        ? options.jetStream().toBuilder().lanes(lanes).build()
                        : options.jetStream());
        JetStreamInterceptor interceptor = environment.interceptors().jetStream();
        PublishingThreads threads = broker.loops().get(0).publishingThreads();
        List<AccountPublishers> publishers = new ArrayList<>();
        for (int i = 0; i < lanes; i++) {
            publishers.add(interceptor.publishers(new LanePublisher(threads, environment.random())));
        }
        LaneFactory factory = new LaneFactory(
                own,
                hostsOf(broker),
                publishers,
                clock,
                environment.random(),
                server.log(),
                interceptor,
                server.memory());
        return new JetStreamSetup(
                own,
                new ServerNames(broker.serverName(), broker.serverId(), own.domain()),
                options.limits(),
                server.control().lane(),
                factory.intake(server.control().lane()),
                factory,
                options.identity().jetStreamAckV2(),
                clock,
                environment.random(),
                server.log(),
                environment.disk(),
                StorageParts.standard(options.get(JetStreamKeys.COMPRESS_SEGMENTS)),
                broker.accounts()::systemAccount);
    }

    private static List<RelocatableHost> hostsOf(BrokerView broker) {
        return broker.loops().stream()
                .map(loop -> new RelocatableHost(loop, "nats-js-" + loop.index()))
                .toList();
    }

    private static JetStreamApi startApi(
            ServerContext server, JetStreamSetup setup, Executor writer, @Nullable ClusterNode node) {
        Lane control = setup.control();
        AccountPublishers publishers = server.environment()
                .interceptors()
                .jetStream()
                .publishers(server.control().publishers());
        ApiContext context = new ApiContext(
                control,
                setup.controlIntake(),
                new FairExecutor(writer),
                setup.clock(),
                new Nuid(setup.random())::next,
                setup.log(),
                setup.options(),
                setup.server().name(),
                CompatibleVersion.TEXT);
        return control.ask(() -> {
                    JetStreamApi api = new JetStreamApi(
                            context,
                            publishers::of,
                            node,
                            sender -> ClientRights.of(sender, server.view().clients()));
                    control.atBatchEnd(publishers::flush);
                    return api;
                })
                .join();
    }

    /** The server's part in its JetStream cluster: a service of its own, because it starts after the connections to the other servers. */
    public Service membership() {
        return new Service() {
            @Override
            public void start() {
                inCluster(ClusterNode::start);
                takeover.missingAccounts().forEach(accountLookup);
            }

            @Override
            public void enterLameDuckMode() {
                inCluster(ClusterNode::leave);
            }
        };
    }

    private void inCluster(Consumer<ClusterNode> task) {
        ClusterNode present = node;
        if (present != null) {
            control.execute(() -> task.accept(present));
        }
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return () -> apply(next.options());
    }

    @Override
    public Runnable prepareAccounts(ServerConfiguration next, AccountChange change) {
        return () -> apply(next.options(), change.accounts());
    }

    /** Serves the accounts according to the options; waits until their stored streams accept messages, or have stopped. */
    private void apply(BrokerOptions options) {
        engine.useAcksOfSecondForm(options.identity().jetStreamAckV2());
        engine.reconfigure(defaultStore.in(options.jetStream()));
        disableAccountsWithoutJetStream(options, engine.accounts());
        control.execute(api::stopServingRemoved);
        serve(options, accounts.all());
        inCluster(ClusterNode::accountsChanged);
    }

    /** The same for some accounts. */
    private void apply(BrokerOptions options, Set<String> changed) {
        Set<String> names = new LinkedHashSet<>(changed);
        // The default account has JetStream only while there is no other.
        if ((options.jetStreamOf(Account.DEFAULT_NAME) == null) != (engine.account(Account.DEFAULT_NAME) == null)) {
            names.add(Account.DEFAULT_NAME);
        }
        List<JetStreamAccount> known = names.stream()
                .flatMap(name -> Stream.ofNullable(engine.account(name)))
                .toList();
        boolean mayFreeStorage =
                known.stream().anyMatch(each -> !each.resources().limits().equals(options.jetStreamOf(each.name())));
        disableAccountsWithoutJetStream(options, known);
        names.stream()
                .filter(name -> accounts.find(name) == null)
                .forEach(name -> control.execute(() -> stopServing(name)));
        serve(options, find(names));
        AccountReservations reserved = reservations;
        if (reserved != null && mayFreeStorage) {
            serve(options, find(control.ask(reserved::refused).join()));
        }
        inCluster(member -> member.accountsChanged(names));
    }

    private void stopServing(String account) {
        api.stopServing(account);
        if (reservations != null) {
            reservations.release(account);
        }
    }

    private List<Account> find(Collection<String> names) {
        return names.stream()
                .flatMap(name -> Stream.ofNullable(accounts.find(name)))
                .toList();
    }

    private void serve(BrokerOptions options, Collection<Account> some) {
        List<CompletableFuture<?>> serving = new ArrayList<>();
        for (Account account : withStoredStreamsFirst(some)) {
            JetStreamAccountOptions limits = options.jetStreamOf(account.name());
            if (limits == null && options.jetStream().defaultDomains().containsKey(account.name())) {
                serving.add(control.ask(() -> leaveToDefaultDomain(account)));
            } else {
                serving.add(control.submit(() -> serve(account, limits)));
            }
        }
        CompletableFuture.allOf(serving.toArray(CompletableFuture[]::new)).join();
        takeover.review();
    }

    /** They are served in any case, so their limits reserve the storage first. */
    private Collection<Account> withStoredStreamsFirst(Collection<Account> some) {
        if (some.size() <= 1) {
            return some;
        }
        Collection<String> stored = engine.waitingAccounts();
        return some.stream()
                .sorted(Comparator.comparing(account -> !stored.contains(account.name())))
                .toList();
    }

    /** An error from this server would arrive before the default domain's response. */
    private boolean leaveToDefaultDomain(Account account) {
        api.stopServing(account.name());
        return true;
    }

    private void disableAccountsWithoutJetStream(BrokerOptions options, Collection<JetStreamAccount> some) {
        CompletableFuture.allOf(some.stream()
                        .filter(known -> accounts.find(known.name()) != known.core()
                                || options.jetStreamOf(known.name()) == null)
                        .map(known -> control.submit(() -> disable(known)))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    private CompletableFuture<Void> disable(JetStreamAccount account) {
        if (accounts.find(account.name()) == account.core()) {
            api.serveWithout(account.core());
        } else {
            api.stopServing(account.name());
        }
        if (reservations != null) {
            reservations.release(account.name());
        }
        return engine.disable(account);
    }

    private CompletableFuture<?> serve(Account account, @Nullable JetStreamAccountOptions wanted) {
        JetStreamAccountOptions limits =
                wanted == null || reservations == null ? wanted : reservations.granted(account.name(), wanted);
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

    @Override
    public void start() {
        control.execute(() -> probe.watch(control.timers()));
    }

    /** Notifies the clients that wait for messages, and syncs the stores. */
    @Override
    public void stop() {
        probe.stop();
        if (node != null && replication != null) {
            control.submit(node::stop).handle((done, failure) -> true).join();
            replication.close();
        }
        engine.stop();
        writer.shutdownNow();
        defaultStore.close();
    }
}
