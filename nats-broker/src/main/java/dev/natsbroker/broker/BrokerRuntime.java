package dev.natsbroker.broker;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OptionsDifference;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jwt.AccountResolver;
import dev.natsbroker.broker.jwt.OperatorMode;
import dev.natsbroker.broker.jwt.TokenAuthenticator;
import dev.natsbroker.broker.lane.LaneFailures;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.MonitoringServer;
import dev.natsbroker.broker.monitoring.SharedPages;
import dev.natsbroker.broker.monitoring.pages.MonitoringPages;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.system.Administration;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.ClientListener;
import dev.natsbroker.broker.transport.Network;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a running broker and the order in which they start and stop.
 *
 * <p>Life: made → started → (lame duck →) stopped. Changes of that state, and reloads, are made one at a time under a lock: they
 * are rare, and each touches several parts that have to agree.
 */
final class BrokerRuntime implements BrokerView {
    private final BrokerClock clock;
    private final ServerLog log;
    private final RandomGenerator random;
    private final Disk disk;
    private final Machine machine;
    private final Interceptors interceptors;
    private final ReentrantLock lifecycle = new ReentrantLock();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final String serverId;
    private final LoginServices logins;
    private final Moment startedAt;
    private final AccountSetup accountSetup;
    private final Sharing sharing;
    private final MemoryWatch memory;
    private final Network network;
    private final ExecutorService authExecutor;
    private final ControlLane control;
    private final AccountRenewal renewal;
    private final Clients clients;
    private final SettingsPublisher settings;
    private final SharedPages pages = new SharedPages(MonitoringPages::new);
    private final @Nullable Runnable reloadOnRequest;
    private volatile @Nullable SystemService system;
    private volatile @Nullable JetStreamService jetStream;
    private volatile @Nullable ClusterService cluster;
    private volatile BrokerOptions options;
    private volatile Preparation inForce;
    private volatile Moment optionsLoadedAt;
    private volatile @Nullable ClientListener listener;
    private final WebSocketPort webSocket = new WebSocketPort();
    private volatile @Nullable MonitoringServer monitoring;
    private volatile boolean running;
    private volatile boolean lameDuck;

    BrokerRuntime(
            BrokerOptions given,
            BrokerClock clock,
            RandomGenerator random,
            ServerLog log,
            Disk disk,
            Machine machine,
            Interceptors interceptors,
            @Nullable Runnable reloadOnRequest) {
        this.authExecutor = machine.thread("nats-auth");
        this.machine = machine;
        this.logins = LoginServices.of(given, clock, random, log, authExecutor, this::clusterName);
        this.serverId = logins.serverId();
        Preparation prepared = Preparation.of(given, clock, random, log, authExecutor, disk, logins);
        BrokerOptions options = prepared.options();
        this.inForce = prepared;
        this.options = options;
        this.clock = clock;
        this.log = log;
        this.random = random;
        this.disk = disk;
        this.interceptors = interceptors;
        this.reloadOnRequest = reloadOnRequest;
        this.startedAt = Moment.now(clock);
        this.memory = new MemoryWatch(clock);
        this.optionsLoadedAt = startedAt;
        this.accountSetup = new AccountSetup(options, random);
        this.network = machine.network(options.engine(), clock, random);
        this.control = ControlLane.start(
                machine, network.contexts().get(0).publishingThreads(), clock, random, new LaneFailures(log, memory));
        this.renewal = new AccountRenewal(machine, control, clock, log, this::renewAccounts);
        AccountResolver finder = logins.finder();
        if (finder != null) {
            finder.connect(renewal.worker(), this::renewAccounts, () -> Objects.requireNonNull(inForce.operator()));
        }
        this.sharing = new Sharing(
                accountSetup.accounts(), clock, random, serverId(), serverName(), this::clusterName, control);
        sharing.apply(options);
        this.clients = new Clients(
                SettingsPublisher.initial(options, prepared.admission(), serverId),
                this::admission,
                accountSetup.accounts(),
                log,
                clock,
                random,
                memory);
        this.settings = new SettingsPublisher(this, webSocket);
    }

    void start() {
        new StartBanner(this, log).printHead();
        try {
            startJetStream();
            startMonitoring();
            logins.requests()
                    .connect(accounts(), control, new LaneFailures(log, memory), LoginServices.timeout(options));
            webSocket.open(options, inForce.webSocketTls(), network, clients, log, interceptors);
            SystemService services = SystemService.start(
                    this, machine, control, pages, random, log, new LaneFailures(log, memory), administration());
            system = services;
            ClusterService others = options.hasOtherServers()
                    ? ClusterService.open(this, network, webSocket, random, log, authExecutor, services)
                    : null;
            cluster = others;
            ClientListener bound = ClientListener.bind(
                    options.listen().host(),
                    Math.max(0, options.listen().port()),
                    network,
                    clients,
                    inForce.tls(),
                    options.listen().proxyProtocol(),
                    interceptors.channels());
            listener = bound;
            settings.publish();
            bound.accept();
            webSocket.accept();
            if (others != null) {
                others.start();
                Optional.ofNullable(jetStream).ifPresent(JetStreamService::joinOthers);
            }
        } catch (BindFailedException | IOException e) {
            release();
            throw new BrokerStartException(String.valueOf(e.getMessage()), e);
        } catch (RuntimeException e) {
            release();
            throw e;
        }
        running = true;
        renewal.expectAt(accountsChangeAt());
        new StartBanner(this, log).printReady();
    }

    private Administration administration() {
        return new Administration(
                reloadOnRequest,
                logins.registry(() -> options.authorization().operator(), disk, this::renewAccounts),
                () -> operatorMode().map(OperatorMode::trusted).orElse(List.of()));
    }

    private void startJetStream() throws IOException {
        if (options.jetStream().enabled()) {
            jetStream = JetStreamService.start(this, control, random, log, disk, interceptors.jetStream(), memory);
        }
    }

    private void startMonitoring() {
        if (options.monitor().enabled()) {
            monitoring = MonitoringServer.start(this, log, pages);
        }
    }

    /** Other servers have joined the cluster or left it: tells the clients. Called on an event loop. */
    void clusterChanged() {
        settings.publish();
        clients.announceInfo();
    }

    void reload(BrokerOptions given) {
        apply(given);
        Optional.ofNullable(logins.finder()).ifPresent(finder -> operatorMode().ifPresent(finder::findAgain));
    }

    private void apply(BrokerOptions given) {
        lifecycle.lock(); // first of all: a reload must not bring back what another one has read before
        try {
            Preparation prepared = Preparation.of(given, clock, random, log, authExecutor, disk, logins);
            BrokerOptions newOptions = prepared.options();
            OptionsDifference difference = OptionsDifference.between(options, newOptions);
            difference.requireReloadable();
            ClusterService others = cluster;
            // The last of what may refuse: from here on everything is applied.
            Runnable ofOthers = others == null ? () -> {} : others.prepare(newOptions);
            accountSetup.apply(newOptions);
            sharing.apply(newOptions);
            options = newOptions;
            JetStreamService streams = jetStream;
            if (streams != null) {
                streams.apply(newOptions);
            }
            SystemService services = system;
            if (services != null) {
                services.services().serveAccounts();
            }
            optionsLoadedAt = Moment.now(clock);
            ClientListener bound = listener;
            if (bound != null) {
                bound.useTls(prepared.tls());
            }
            webSocket.useTls(prepared.webSocketTls());
            inForce = prepared;
            ofOthers.run();
            settings.publish();
            renewal.expectAt(accountsChangeAt());
            difference.reloaded().forEach(change -> log.info("Reloaded: " + change));
        } finally {
            lifecycle.unlock();
        }
    }

    /** Reads the accounts of operator mode again. */
    private void renewAccounts() {
        lifecycle.lock();
        try {
            if (stopped.getCount() > 0) {
                apply(options);
            }
        } finally {
            lifecycle.unlock();
        }
    }

    /** When accounts share something else than now, in seconds since 1970; 0 for never. */
    private long accountsChangeAt() {
        return operatorMode().map(OperatorMode::changesAt).orElse(0L);
    }

    private Optional<OperatorMode> operatorMode() {
        return Optional.ofNullable(inForce.operator()).map(TokenAuthenticator::mode);
    }

    @Override
    public String accountToken(String account) {
        return operatorMode().map(mode -> mode.tokenOf(account)).orElse("");
    }

    void enterLameDuckMode() {
        lifecycle.lock();
        try {
            if (lameDuck || !running) {
                return;
            }
            lameDuck = true;
            log.info("Entering lame duck mode, stop accepting new clients");
            closeListener();
            ClusterService others = cluster;
            if (others != null) {
                Optional.ofNullable(jetStream).ifPresent(JetStreamService::leaveOthers);
                others.leave();
            }
            settings.publish();
            clients.announceInfo();
            tellThatLeaving("LAMEDUCK");
        } finally {
            lifecycle.unlock();
        }
        new LameDuck(this, log).start();
    }

    void stop() {
        lifecycle.lock();
        try {
            if (stopped.getCount() == 0) {
                return;
            }
            running = false;
            log.info("Initiating Shutdown...");
            release();
            log.info("Server Exiting.."); // before the process may end
            stopped.countDown();
        } finally {
            lifecycle.unlock();
        }
    }

    /** Ends every part that was started. */
    private void release() {
        closeListener();
        JetStreamService streams = jetStream;
        if (streams != null) {
            streams.stop(); // first: clients that wait for messages are notified
        }
        tellThatLeaving("SHUTDOWN");
        clients.closeAll();
        ClusterService others = cluster;
        if (others != null) {
            others.close();
        }
        MonitoringServer http = monitoring;
        if (http != null) {
            http.close();
        }
        authExecutor.shutdownNow();
        SystemService services = system;
        if (services != null) {
            services.close();
        }
        renewal.close();
        control.close();
        network.close();
    }

    private void tellThatLeaving(String how) {
        SystemService services = system;
        if (services != null) {
            services.services().leaving(how);
        }
    }

    private void closeListener() {
        webSocket.close();
        ClientListener bound = listener;
        if (bound != null) {
            bound.close();
        }
    }

    boolean awaitStopped(@Nullable Duration timeout) throws InterruptedException {
        if (timeout == null) {
            stopped.await();
            return true;
        }
        return stopped.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public String compatibleVersion() {
        return BrokerVersion.COMPATIBLE;
    }

    @Override
    public String productVersion() {
        return BrokerVersion.product();
    }

    @Override
    public @Nullable String memoryTrouble() {
        return memory.problem();
    }

    @Override
    public String serverId() {
        return serverId;
    }

    @Override
    public String serverName() {
        String name = options.identity().serverName();
        return name == null ? serverId : name;
    }

    @Override
    public BrokerOptions options() {
        return options;
    }

    @Override
    public Instant optionsLoadedAt() {
        return optionsLoadedAt.dateAt(Moment.now(clock));
    }

    @Override
    public Instant startedAt() {
        return startedAt.dateAt(Moment.now(clock));
    }

    @Override
    public Instant now() {
        return clock.now();
    }

    @Override
    public InetSocketAddress clientAddress() {
        ClientListener bound = listener;
        if (bound == null) {
            throw new IllegalStateException("The broker does not listen yet");
        }
        return bound.address();
    }

    @Override
    public @Nullable InetSocketAddress webSocketAddress() {
        return webSocket.address();
    }

    @Override
    public @Nullable InetSocketAddress monitorAddress() {
        MonitoringServer http = monitoring;
        return http == null ? null : http.address();
    }

    @Nullable
    MonitoringServer monitoring() {
        return monitoring;
    }

    @Override
    public Clients clients() {
        return clients;
    }

    @Override
    public Accounts accounts() {
        return accountSetup.accounts();
    }

    @Override
    public List<LoopContext> loops() {
        return network.contexts();
    }

    @Override
    public @Nullable JetStreamView jetStream() {
        return jetStream;
    }

    @Override
    public @Nullable ClusterService servers() {
        return cluster;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isLameDuck() {
        return lameDuck;
    }

    /** Decides who may connect now. */
    ConnectionAdmission admission() {
        return inForce.admission();
    }

    @Nullable
    AccountResolver accountFinder() {
        return logins.finder();
    }

    private @Nullable String clusterName() {
        ClusterService others = cluster;
        return others == null ? null : others.clusterName();
    }

    /** The network transport that runs, for the log. */
    String transport() {
        return network.transport();
    }

    Machine machine() {
        return machine;
    }

    BrokerClock clock() {
        return clock;
    }
}
