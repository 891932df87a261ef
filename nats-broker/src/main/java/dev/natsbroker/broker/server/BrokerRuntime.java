package dev.natsbroker.broker.server;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.OperatorOptions;
import dev.natsbroker.broker.config.OptionsDifference;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.jetstream.peer.LinkRoundTrips;
import dev.natsbroker.broker.jetstream.peer.Topology;
import dev.natsbroker.broker.jwt.AccountChange;
import dev.natsbroker.broker.link.LoopBarrier;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.MonitoringServer;
import dev.natsbroker.broker.monitoring.SharedPages;
import dev.natsbroker.broker.monitoring.pages.MonitoringPages;
import dev.natsbroker.broker.monitoring.refusals.Refusals;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.server.accounts.AccountService;
import dev.natsbroker.broker.server.admin.MonitoringPort;
import dev.natsbroker.broker.server.admin.SystemService;
import dev.natsbroker.broker.server.auth.AuthService;
import dev.natsbroker.broker.server.auth.LoginServices;
import dev.natsbroker.broker.server.clients.ClientPort;
import dev.natsbroker.broker.server.clients.ClientService;
import dev.natsbroker.broker.server.clients.WebSocketPort;
import dev.natsbroker.broker.server.cluster.ClusterService;
import dev.natsbroker.broker.server.jetstream.JetStreamService;
import dev.natsbroker.broker.server.service.ControlLane;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.Part;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.vitals.HeapUse;
import dev.natsbroker.broker.websocket.WebSocketListener;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens the services of a broker and drives their life cycle: start, reload, lame duck mode and stop. These changes are rare and touch several
 * services, so they are made one at a time under a lock.
 */
public final class BrokerRuntime {
    private final Object lifecycle = new Object();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final Services services = new Services();
    private final LoginServices logins;
    private final ServerConfiguration initial;
    private final AuthService auth;
    private final ConfigurationWatch configuration;
    private final BrokerState state;
    private final ServerContext server;
    private volatile @Nullable ClusterService cluster;
    /** Null before the start. */
    private @Nullable Supplier<ClusterService> clusterOpener;

    /**
     * Checks the options, and sets up what every broker has: event loops, accounts and authentication.
     *
     * @param reader reads the options from their files as a start would; null if an application has made them
     * @throws IllegalArgumentException if the options cannot be used
     */
    public BrokerRuntime(
            BrokerOptions given, Environment outside, @Nullable Function<ConfigFiles, BrokerOptions> reader) {
        Refusals refusals = new Refusals(outside.log(), outside.clock());
        Environment environment = outside.withLog(refusals);
        this.logins = LoginServices.of(given, environment, this::clusterName);
        this.initial = ConfigurationCheck.load(given, OperatorOptions.NONE, environment, logins);
        BrokerOptions options = initial.options();
        BrokerClock clock = environment.clock();
        MemoryWatch memory = refusals.memory();
        Network network = environment.machine().network(options.engine(), clock, environment.random());
        network.contexts().forEach(loop -> loop.reportFailuresTo(refusals::caught));
        ControlLane control =
                ControlLane.start(environment, network.contexts().get(0).publishingThreads(), memory);
        refusals.summarizeOn(control.lane());
        HeapUse heap = environment.machine().heap();
        control.lane().execute(() -> heap.watch(control.lane().timers()));
        Accounts accounts = services.add(new AccountService(
                        options, environment, logins.serverId(), this::clusterName, control, memory.budget()))
                .accounts();
        this.auth = new AuthService(initial, logins, environment, control, this::reloadAccounts);
        Clients clients = new Clients(
                ClientService.initialSettings(initial, logins.serverId()),
                auth::admission,
                accounts,
                environment.log(),
                clock,
                environment.random(),
                memory);
        this.configuration = new ConfigurationWatch(environment, reader);
        this.state = services.add(new BrokerState(
                initial,
                clock,
                logins.serverId(),
                clients,
                accounts,
                network.contexts(),
                memory,
                heap,
                auth,
                configuration,
                refusals));
        this.server = new ServerContext(environment, state, network, control, memory);
    }

    /**
     * Runs the startup checks without opening a port or the store.
     *
     * @throws IllegalArgumentException if the options cannot be used
     */
    public static void check(BrokerOptions options, Environment environment) {
        ConfigurationCheck.load(options, OperatorOptions.NONE, environment, null);
    }

    /** See {@link ConfigurationCheck#restartReasons}. */
    public static List<String> restartReasons(BrokerOptions running, BrokerOptions wanted, Environment environment) {
        return ConfigurationCheck.restartReasons(running, wanted, environment);
    }

    /**
     * Opens and starts the services; nothing stays open if one fails.
     *
     * @param reloadOnRequest reads the configuration again for a request in the system account; null to reject such requests
     * @throws IOException if the store cannot be used
     * @throws BindFailedException if a port cannot be opened
     */
    public void start(@Nullable Runnable reloadOnRequest) throws IOException {
        StartBanner banner = new StartBanner(state, server.log());
        banner.printHead(server.network().transport());
        synchronized (lifecycle) {
            try {
                configuration.applied(state.options(), List.of());
                openServices(
                        reloadOnRequest == null ? null : () -> configuration.attempt(reloadOnRequest, state.options()));
                services.start();
                state.markRunning(true);
            } catch (IOException | RuntimeException e) {
                release();
                stopped.countDown();
                throw e;
            }
        }
        banner.printReady();
    }

    /**
     * The order matters: no port is bound before the store is recovered, a reload serves a new account before it admits the account's users, and
     * clients have their settings before a port accepts them.
     */
    private void openServices(@Nullable Runnable reloadOnRequest) throws IOException {
        BrokerOptions options = state.options();
        SharedPages pages = new SharedPages(MonitoringPages::new);
        JetStreamService jetStream = null;
        if (options.jetStream().enabled()) {
            jetStream = services.add(
                    JetStreamService.open(server, this::topology, LinkRoundTrips.of(() -> cluster), auth::lookUp));
            state.show(jetStream);
        }
        if (options.monitor().enabled()) {
            state.show(services.add(MonitoringPort.open(server, pages)));
        }
        if (jetStream != null) {
            jetStream.takeOver(options);
        }
        logins.connect(server);
        SystemService system = services.add(new SystemService(server, pages, auth.administration(reloadOnRequest)));
        services.add(auth);
        ClientService clients = services.add(new ClientService(state, auth::admission));
        WebSocketPort webSocket = null;
        if (options.webSocket().enabled()) {
            webSocket = services.add(WebSocketPort.open(server, initial.webSocketTls()));
            state.show(webSocket);
        }
        WebSocketListener shared = webSocket == null ? null : webSocket.listener();
        for (Part part : Services.PARTS) {
            if (part.isEnabled(options)) {
                TlsSetup tls = initial.partsTls().get(part.name());
                Part.Running running =
                        part.open(new Part.Setup(server, tls, auth::admission, shared, system.services()));
                state.show(part, services.add(running));
                clients.include(running);
            }
        }
        state.show(services.add(ClientPort.open(server, initial.tls())));
        clusterOpener = () -> openCluster(system, clients, shared);
        if (options.hasOtherServers()) {
            openCluster(system, clients, shared);
        }
        if (jetStream != null) {
            services.add(jetStream.membership());
        }
    }

    private ClusterService openCluster(
            SystemService system, ClientService clients, @Nullable WebSocketListener webSocket) {
        ClusterService others = services.add(
                new ClusterService(server, auth::admission, logins.checks().passwords(), clients));
        others.watchLeafNodes(system.services().leafWatcher());
        if (webSocket != null) {
            others.acceptLeafNodesAt(webSocket);
        }
        cluster = others;
        state.show(others);
        return others;
    }

    /** The read-only view of the broker. */
    public BrokerView view() {
        return state;
    }

    /** The server of the monitoring pages; null without one. */
    public @Nullable MonitoringServer monitoring() {
        return state.monitoring();
    }

    /**
     * Applies what differs from the current options; see {@link Service#prepareReload}.
     *
     * @param source fails with an {@link IllegalArgumentException} if it cannot read the options
     */
    public void reload(Supplier<BrokerOptions> source) {
        locked(() -> {
            BrokerOptions given = null;
            try {
                given = source.get();
                configuration.requireFiles(given);
                applyAndWarn(given);
            } catch (IllegalArgumentException e) {
                configuration.rejected(given, state.options());
                throw e;
            }
        });
        auth.lookUpAgain();
    }

    private void applyAndWarn(BrokerOptions given) {
        ReloadedOptions reloaded = new ReloadedOptions(state, given);
        if (!reloaded.deferred().isEmpty()) {
            check(given, server.environment()); // the next start must not fail on what is accepted now
        }
        List<String> known = state.options().warnings();
        apply(reloaded.options());
        configuration.applied(state.options(), reloaded.deferred());
        ClusterService others = cluster;
        if (others != null) {
            others.reloaded();
            awaitLoops();
        }
        state.options().warnings().stream()
                .filter(warning -> !known.contains(warning))
                .forEach(server.log()::warn);
        for (String option : reloaded.deferred()) {
            server.log().warn("The change of " + option + " is not in effect yet: restart the server to apply it");
        }
    }

    private void reloadAccounts(Collection<String> names) {
        locked(() -> {
            if (stopped.getCount() > 0) {
                applyAccounts(names);
            }
        });
    }

    private void applyAccounts(Collection<String> names) {
        Environment environment = server.environment();
        ServerConfiguration running = auth.configuration();
        AccountChange change = Objects.requireNonNull(running.operator())
                .mode()
                .change(
                        names,
                        environment.clock().now().getEpochSecond(),
                        environment.log(),
                        environment.disk(),
                        logins.tokens(),
                        logins.resolver());
        if (change.accounts().isEmpty()) {
            return;
        }
        services.changeAccounts(
                ConfigurationCheck.withAccounts(running, change.mode(), environment.clock(), logins), change);
        awaitLoops();
        state.markOptionsLoaded();
    }

    /** Files are read under the lock, too: a reload must not bring back what an earlier one has read. */
    private void apply(BrokerOptions given) {
        ServerConfiguration next = ConfigurationCheck.load(
                given, state.options().authorization().operator(), server.environment(), logins);
        OptionsDifference difference = OptionsDifference.between(state.options(), next.options());
        difference.requireReloadable();
        if (cluster == null
                && clusterOpener != null
                && state.isRunning()
                && next.options().hasOtherServers()) {
            clusterOpener.get().start(); // for the first leaf node remote
        }
        services.reload(next);
        awaitLoops();
        state.markOptionsLoaded();
        difference.reloaded().forEach(change -> server.log().info("Reloaded: " + change));
    }

    /** Connections apply a change on their own loops, and nobody may hear of it before. */
    private void awaitLoops() {
        if (!LoopBarrier.await(state.loops())) {
            server.log()
                    .warn("An event loop has been busy for " + LoopBarrier.TIMEOUT_SECONDS
                            + " seconds: its connections get the reloaded configuration when it continues");
        }
    }

    /** Starts a graceful shutdown, unless one has begun. */
    public void enterLameDuckMode() {
        locked(() -> {
            if (state.isRunning() && !state.isLameDuck()) {
                state.markLameDuck();
                server.log().info("Entering lame duck mode, stop accepting new clients");
                services.enterLameDuckMode();
                new LameDuck(state, cluster, server.log(), this::stop).start();
            }
        });
    }

    /** Stops immediately, unless already stopped. */
    public void stop() {
        locked(() -> {
            if (stopped.getCount() > 0) {
                state.markRunning(false);
                server.log().info("Initiating Shutdown...");
                release();
                server.log().info("Server Exiting.."); // before the process may end
                stopped.countDown();
            }
        });
    }

    /** Waits until the broker has stopped, without a limit for null; returns whether it has. */
    public boolean awaitStopped(@Nullable Duration timeout) throws InterruptedException {
        if (timeout == null) {
            stopped.await();
            return true;
        }
        return stopped.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void release() {
        services.stop();
        auth.stopWorkers();
        server.control().lane().close();
        server.network().close();
        state.refusals().summarize();
    }

    private void locked(Runnable change) {
        synchronized (lifecycle) {
            change.run();
        }
    }

    private Topology topology() {
        ClusterService others = cluster;
        return others == null ? ClusterService.topologyOf(state.options()) : others.topology();
    }

    private @Nullable String clusterName() {
        ClusterService others = cluster;
        return others == null ? state.options().cluster().name() : others.clusterName();
    }
}
