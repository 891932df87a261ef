package dev.natsbroker.broker.server.accounts;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.account.ImportedService;
import dev.natsbroker.broker.account.ImportedStreams;
import dev.natsbroker.broker.account.StreamImport;
import dev.natsbroker.broker.cluster.Hashes;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ExportLookup;
import dev.natsbroker.broker.config.ExportOptions;
import dev.natsbroker.broker.config.ImportOptions;
import dev.natsbroker.broker.config.LatencyOptions;
import dev.natsbroker.broker.config.ServiceResponse;
import dev.natsbroker.broker.config.SharedKind;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.routing.ApiGuard;
import dev.natsbroker.broker.routing.RequestInfo;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.ServiceImport;
import dev.natsbroker.broker.routing.ServiceLatency;
import dev.natsbroker.broker.routing.ServiceResponses;
import dev.natsbroker.broker.routing.SharedLatency;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.service.ControlLane;
import dev.natsbroker.broker.subject.SubjectPairing;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Connects the accounts according to their imports and exports. Used by one thread at a time. */
final class Sharing {
    private static final byte[] SID = {'i'};
    private static final String JETSTREAM_API = "$JS.API.>";

    /** The current imports of one account. */
    private record Installed(
            Account account, List<ImportOptions> imports, List<ExportOptions> exports, List<Subscription> services) {}

    private final Accounts accounts;
    private final BrokerClock clock;
    private final ServerLog log;
    private final RandomGenerator random;
    private final String serverName;
    private final Supplier<@Nullable String> clusterName;
    private final ControlLane control;
    private final RequestInfo responders;
    private final @Nullable SharedLatency sharedLatency;
    private final Map<String, Installed> installed = new HashMap<>();
    private final Map<Account, Subscription> jetStreamOfOthers;
    private final Map<Account, ServiceResponses> responses;

    /** @param clusterName the name of the server's cluster; null if it is standalone */
    Sharing(
            Accounts accounts,
            BrokerClock clock,
            ServerLog log,
            RandomGenerator random,
            String serverId,
            String serverName,
            Supplier<@Nullable String> clusterName,
            ControlLane control) {
        this.control = control;
        this.accounts = accounts;
        this.jetStreamOfOthers = accounts.newTable();
        this.responses = accounts.newTable();
        this.clock = clock;
        this.log = log;
        this.random = random;
        this.serverName = serverName;
        this.clusterName = clusterName;
        this.responders = new RequestInfo(serverName, clusterName, true);
        Account system = accounts.systemAccount();
        this.sharedLatency = system == null
                ? null
                : new SharedLatency(
                        system, Hashes.shortName(serverId, SharedLatency.NAME_LENGTH), responders, clock, this::watch);
    }

    /** Applies validated options. Clients stay connected, and unchanged imports continue without interruption. */
    void apply(BrokerOptions options) {
        apply(options, accounts.namesWith(installed.keySet()));
    }

    /** The same for the imports of some accounts, which may have been removed. */
    void apply(BrokerOptions options, Collection<String> names) {
        Map<String, AccountOptions> byName = options.accounts();
        for (String name : names) {
            Installed before = installed.get(name);
            if (before != null && !byName.containsKey(name)) {
                install(before.account(), AccountOptions.of(name), byName);
            }
        }
        List<Account> present = names.stream()
                .flatMap(name -> Stream.ofNullable(accounts.find(name)))
                .toList();
        for (Account account : present) {
            AccountOptions configured = byName.get(account.name());
            if (configured != null) {
                install(account, configured, byName);
                measureLatency(account, configured);
            }
        }
        shareJetStreamOfOthers(options, present);
        // The other servers of a hub may have leaf nodes that this one has not.
        boolean isOfLargerHub = options.leafNodes().port() != 0
                && (options.cluster().enabled() || options.gateway().enabled());
        boolean hasUnknownStreams =
                isOfLargerHub || !options.leafNodes().remotes().isEmpty() || usesJetStreamOfOthers(options);
        present.forEach(account -> account.captured().partial(hasUnknownStreams));
    }

    private void measureLatency(Account account, AccountOptions options) {
        if (sharedLatency != null) {
            sharedLatency.configure(account, options.exports().stream().anyMatch(export -> export.latency() != null));
        }
    }

    private static boolean usesJetStreamOfOthers(BrokerOptions options) {
        return !options.jetStream().enabled()
                && (options.cluster().enabled() || options.gateway().enabled());
    }

    /**
     * On a server without JetStream, forwards JetStream requests to the servers of the cluster that have it. If those are nats-servers, they
     * subscribe in the system account.
     */
    private void shareJetStreamOfOthers(BrokerOptions options, List<Account> importers) {
        Account system = accounts.systemAccount();
        if (system == null || !usesJetStreamOfOthers(options)) {
            return;
        }
        for (Account account : importers) {
            if (!account.isSystem()) {
                jetStreamOfOthers.computeIfAbsent(account, importer -> {
                    ImportOptions api = new ImportOptions(
                            SharedKind.SERVICE, system.name(), JETSTREAM_API, null, null, true, false);
                    Subscription service = service(
                            importer,
                            system,
                            api,
                            ExportOptions.service(JETSTREAM_API),
                            SubjectPairing.of(JETSTREAM_API, JETSTREAM_API));
                    importer.interest().add(service);
                    return service;
                });
            }
        }
    }

    private void install(Account account, AccountOptions options, Map<String, AccountOptions> byName) {
        List<ExportOptions> exports = options.imports().stream()
                .map(imported -> exportOf(imported, byName))
                .toList();
        Installed before = installed.get(account.name());
        if (before == null && options.imports().isEmpty()
                || before != null
                        && before.imports().equals(options.imports())
                        && before.exports().equals(exports)) {
            return;
        }
        List<StreamImport> streams = new ArrayList<>();
        List<Subscription> services = new ArrayList<>();
        List<ImportedService> captured = new ArrayList<>();
        for (int i = 0; i < exports.size(); i++) {
            ImportOptions imported = options.imports().get(i);
            Account exporter = accounts.require(imported.account());
            SubjectPairing subjects = SubjectPairing.of(imported.subject(), imported.localSubject());
            if (imported.kind() == SharedKind.STREAM) {
                streams.add(new StreamImport(
                        exporter, subjects, accounts.require(account.name()), imported.allowTrace(), log));
            } else if (exporter != account || !imported.subject().equals(imported.localSubject())) {
                services.add(service(account, exporter, imported, exports.get(i), subjects.reversed()));
                captured.add(new ImportedService(exporter, subjects));
            }
        }
        account.captured().ofImports(captured);
        account.captured().ofStreamImports(streams);
        services.forEach(account.interest()::add);
        account.interest().importStreams(streams.isEmpty() ? null : new ImportedStreams(streams));
        if (before != null) {
            before.services().forEach(account.interest()::remove);
        }
        if (options.imports().isEmpty()) {
            installed.remove(account.name());
        } else {
            installed.put(account.name(), new Installed(account, options.imports(), exports, services));
        }
    }

    private Subscription service(
            Account importer, Account exporter, ImportOptions imported, ExportOptions export, SubjectPairing subjects) {
        ServiceImport service = new ServiceImport(
                importer,
                exporter,
                subjects,
                responses.computeIfAbsent(exporter, key -> new ServiceResponses(key, clock, random, this::watch)),
                new ServiceResponses.Terms(
                        export.response() == ServiceResponse.SINGLETON,
                        export.responseThreshold().toNanos(),
                        export.allowTrace()),
                new RequestInfo(serverName, clusterName, imported.share()),
                latencyOf(exporter, export.latency()),
                new ApiGuard(exporter.name(), log));
        return new Subscription(service, subjects.fromPattern(), null, SID);
    }

    private @Nullable ServiceLatency latencyOf(Account exporter, @Nullable LatencyOptions latency) {
        return latency == null
                ? null
                : new ServiceLatency(
                        exporter,
                        latency.subject(),
                        latency.samplingPercent(),
                        responders,
                        sharedLatency,
                        clock,
                        random,
                        new Nuid(random)::next);
    }

    private void watch(long dueNanos, Consumer<Router> task) {
        Lane lane = control.lane();
        lane.execute(() -> lane.timers()
                .after(
                        Math.max(0, dueNanos - clock.nanoTime()),
                        () -> task.accept(control.publishers().router())));
    }

    /** The export that allows an import; there is one, because the options are valid. Without its accounts, which do not concern this importer. */
    private static ExportOptions exportOf(ImportOptions imported, Map<String, AccountOptions> byName) {
        AccountOptions exporter = byName.get(imported.account());
        ExportOptions export = exporter == null ? null : ExportLookup.find(exporter.exports(), imported);
        return export == null ? ExportOptions.service(imported.subject()) : export.withAccounts(List.of());
    }
}
