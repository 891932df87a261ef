package dev.natsbroker.broker.server;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.JwtValidity;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.jwt.AccountChange;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.FindingHistory;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.LoadedCredentials;
import dev.natsbroker.broker.monitoring.MonitoringServer;
import dev.natsbroker.broker.monitoring.PartView;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.UnappliedConfiguration;
import dev.natsbroker.broker.monitoring.refusals.Refusals;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.CompatibleVersion;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.Moment;
import dev.natsbroker.broker.server.admin.MonitoringPort;
import dev.natsbroker.broker.server.auth.AuthService;
import dev.natsbroker.broker.server.clients.ClientPort;
import dev.natsbroker.broker.server.clients.WebSocketPort;
import dev.natsbroker.broker.server.service.Part;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.vitals.HeapUse;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The broker's state as its services, monitoring and the application see it. {@link BrokerRuntime} writes; any thread may read. */
final class BrokerState implements BrokerView, Service {
    private final BrokerClock clock;
    private final String serverId;
    private final Clients clients;
    private final Accounts accounts;
    private final List<LoopContext> loops;
    private final MemoryWatch memory;
    private final HeapUse heap;
    private final AuthService auth;
    private final ConfigurationWatch configuration;
    private final Refusals refusals;
    private final Moment startedAt;
    private final FindingHistory findingHistory = new FindingHistory();
    private final Map<String, PartView> parts = new ConcurrentHashMap<>();
    private volatile BrokerOptions options;
    private volatile LoadedCredentials credentials;
    private volatile Moment optionsLoadedAt;
    private volatile @Nullable InetSocketAddress clientAddress;
    private volatile @Nullable InetSocketAddress webSocketAddress;
    private volatile @Nullable MonitoringServer monitoring;
    private volatile @Nullable JetStreamView jetStream;
    private volatile @Nullable ServersView servers;
    private volatile boolean running;
    private volatile boolean lameDuck;

    BrokerState(
            ServerConfiguration initial,
            BrokerClock clock,
            String serverId,
            Clients clients,
            Accounts accounts,
            List<LoopContext> loops,
            MemoryWatch memory,
            HeapUse heap,
            AuthService auth,
            ConfigurationWatch configuration,
            Refusals refusals) {
        this.options = initial.options();
        this.credentials = initial.credentials();
        this.clock = clock;
        this.serverId = serverId;
        this.clients = clients;
        this.accounts = accounts;
        this.loops = loops;
        this.memory = memory;
        this.heap = heap;
        this.auth = auth;
        this.configuration = configuration;
        this.refusals = refusals;
        this.startedAt = Moment.now(clock);
        this.optionsLoadedAt = startedAt;
    }

    void show(ClientPort port) {
        clientAddress = port.listener().address();
    }

    void show(WebSocketPort port) {
        webSocketAddress = port.listener().address();
    }

    void show(Part part, PartView opened) {
        parts.put(part.name(), opened);
    }

    void show(MonitoringPort port) {
        monitoring = port.http();
    }

    void show(JetStreamView opened) {
        jetStream = opened;
    }

    void show(ServersView opened) {
        servers = opened;
    }

    void markRunning(boolean isRunning) {
        running = isRunning;
    }

    void markLameDuck() {
        lameDuck = true;
    }

    @Nullable
    MonitoringServer monitoring() {
        return monitoring;
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        return () -> {
            options = next.options();
            credentials = next.credentials();
        };
    }

    @Override
    public Runnable prepareAccounts(ServerConfiguration next, AccountChange change) {
        return prepareReload(next);
    }

    /** Called when a reload holds everywhere: scripts poll this time to learn that. */
    void markOptionsLoaded() {
        optionsLoadedAt = Moment.now(clock);
    }

    @Override
    public String compatibleVersion() {
        return CompatibleVersion.TEXT;
    }

    @Override
    public String productVersion() {
        return ProductVersion.text();
    }

    @Override
    public String serverId() {
        return serverId;
    }

    @Override
    public String serverName() {
        return Objects.requireNonNullElse(options.identity().serverName(), serverId);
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
        InetSocketAddress bound = clientAddress;
        if (bound == null) {
            throw new IllegalStateException("The broker does not listen yet");
        }
        return bound;
    }

    @Override
    public @Nullable InetSocketAddress webSocketAddress() {
        return webSocketAddress;
    }

    @Override
    public Map<String, PartView> parts() {
        return parts;
    }

    @Override
    public @Nullable InetSocketAddress monitorAddress() {
        MonitoringServer http = monitoring;
        return http == null ? null : http.address();
    }

    @Override
    public Clients clients() {
        return clients;
    }

    @Override
    public Accounts accounts() {
        return accounts;
    }

    @Override
    public String accountToken(String account) {
        return auth.accountToken(account);
    }

    @Override
    public LoadedCredentials credentials() {
        return credentials;
    }

    @Override
    public List<JwtValidity> expiringJwts() {
        return auth.expiringJwts();
    }

    @Override
    public @Nullable String operatorProblem() {
        return auth.operatorProblem();
    }

    @Override
    public @Nullable UnappliedConfiguration unappliedConfiguration() {
        return running ? configuration.compare(this) : null;
    }

    @Override
    public List<LoopContext> loops() {
        return loops;
    }

    @Override
    public @Nullable JetStreamView jetStream() {
        return jetStream;
    }

    @Override
    public @Nullable ServersView servers() {
        return servers;
    }

    @Override
    public @Nullable String memoryTrouble() {
        return memory.trouble();
    }

    @Override
    public HeapUse heapUse() {
        return heap;
    }

    @Override
    public FindingHistory findingHistory() {
        return findingHistory;
    }

    @Override
    public Refusals refusals() {
        return refusals;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isLameDuck() {
        return lameDuck;
    }
}
