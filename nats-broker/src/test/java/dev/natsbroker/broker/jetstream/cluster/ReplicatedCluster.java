package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.NatsBrokerBuilder;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Brokers S1, S2 and so on in this JVM that share their streams. Users {@code app} and {@code sys} have their names as passwords. */
final class ReplicatedCluster implements AutoCloseable {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final Path folder;
    private final Disk disk;
    private final Map<String, NatsBroker> running = new TreeMap<>();
    private final Map<String, BrokerClock> clocks = new TreeMap<>();
    private final List<Connection> connections = new ArrayList<>();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private UnaryOperator<NatsBrokerBuilder> elections = UnaryOperator.identity();

    ReplicatedCluster(Path folder) {
        this(folder, Disk.system());
    }

    ReplicatedCluster(Path folder, Disk disk) {
        this.folder = folder;
        this.disk = disk;
    }

    static ReplicatedCluster of(Path folder, int count) {
        return new ReplicatedCluster(folder).startAll(count);
    }

    /** For tests that wait for elections, and do not mind one more on a busy machine. */
    static ReplicatedCluster withShortElections(Path folder, int count) {
        return withShortElections(folder, count, Disk.system());
    }

    static ReplicatedCluster withShortElections(Path folder, int count, Disk disk) {
        ReplicatedCluster cluster = new ReplicatedCluster(folder, disk);
        cluster.elections = builder -> builder.electionTimeout(Duration.ofMillis(400));
        return cluster.startAll(count);
    }

    private ReplicatedCluster startAll(int count) {
        for (int i = 1; i <= count; i++) {
            start("S" + i);
        }
        return awaitHealthy();
    }

    /** Starts a server with the store that it had, and routes to all that run. */
    NatsBroker start(String name) {
        return start(name, clusterBlock());
    }

    NatsBroker start(String name, BrokerClock clock) {
        clocks.put(name, clock);
        return start(name);
    }

    String clusterBlock() {
        String routes = running.values().stream()
                .map(server -> "\"" + server.clusterUri() + '"')
                .collect(Collectors.joining(","));
        return "cluster { name: C1, listen: \"127.0.0.1:-1\", routes: [" + routes + "] }\n";
    }

    NatsBroker start(String name, String others) {
        return startWith(name, textOf(name, others));
    }

    void reload(String name, String others) {
        server(name).reload(optionsOf(textOf(name, others)));
    }

    private String textOf(String name, String others) {
        return """
                server_name: %1$s
                server_tags: ["is:%1$s"]
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                jetstream { store_dir: '%2$s' }
                accounts {
                  APP { jetstream: enabled, users: [{user: app, password: app}] }
                  SMALL { jetstream { max_file: 30000, max_streams: 2 }, users: [{user: small, password: small}] }
                  SYS { users: [{user: sys, password: sys}] }
                }
                system_account: SYS
                %3$s
                """.formatted(name, storeOf(name), others);
    }

    private static BrokerOptions optionsOf(String text) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(text, BrokerOptions.defaults())
                .options();
    }

    /** Starts a server with all of its configuration. */
    NatsBroker startWith(String name, String text) {

        NatsBroker server = elections
                .apply(NatsBroker.builder())
                .options(optionsOf(text))
                .disk(disk)
                .clock(clocks.getOrDefault(name, BrokerClock.system()))
                .log(new Lines(name))
                .start();
        running.put(name, server);
        return server;
    }

    void stop(String name) {
        running.remove(name).stop();
    }

    Path storeOf(String name) {
        return folder.resolve(name);
    }

    NatsBroker server(String name) {
        return running.get(name);
    }

    List<String> names() {
        return List.copyOf(running.keySet());
    }

    String otherThan(String... some) {
        return names().stream()
                .filter(name -> !List.of(some).contains(name))
                .findFirst()
                .orElseThrow();
    }

    List<String> log() {
        return List.copyOf(log);
    }

    /** Waits until each server is current, and has all connections to the others of its cluster. */
    ReplicatedCluster awaitHealthy() {
        for (NatsBroker server : running.values()) {
            await(
                    server.view().serverName() + " healthy",
                    () -> JetStreamProblems.describe(server.view().jetStream()).isEmpty() && isMeshed(server));
        }
        return this;
    }

    private boolean isMeshed(NatsBroker server) {
        ClusterOptions own = server.options().cluster();
        long others = running.values().stream()
                .filter(each -> each != server && each.options().cluster().enabled())
                .count();
        return server.view().servers().routes(false).size() == others * (own.poolSize() + 1);
    }

    /** A condition that throws is not true yet. */
    void await(String what, Callable<Boolean> condition) {
        Await.success(() -> withLog(what), () -> {
            if (!condition.call()) {
                throw new IllegalStateException("false");
            }
            return true;
        });
    }

    /** The result of the first call that does not throw. */
    <T> T retry(Callable<T> call) {
        return Await.success(() -> withLog("a call succeeds"), call);
    }

    private String withLog(String what) {
        return what + "\n" + String.join("\n", log);
    }

    ClusterClient connect(String server) {
        return connect(server, "app");
    }

    ClusterClient connect(String server, String user) {
        return connect(server, Options.builder().userInfo(user, user));
    }

    ClusterClient connect(String server, Options.Builder login) {
        Connection connection =
                retry(() -> Nats.connect(login.server(server(server).clientUri().toString())
                        .noReconnect()
                        .errorListener(new ErrorListener() {})
                        .build()));
        connections.add(connection);
        return new ClusterClient(this, connection);
    }

    JsonNode page(String server, String path) {
        URI uri = URI.create(
                "http://127.0.0.1:" + server(server).view().monitorAddress().getPort() + path);
        return retry(() ->
                GoJson.tree(HTTP.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofByteArray())
                        .body()));
    }

    @Override
    public void close() {
        for (Connection connection : connections) {
            try {
                connection.close();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        names().forEach(this::stop);
    }

    private final class Lines implements ServerLog {
        private final String server;

        Lines(String server) {
            this.server = server;
        }

        @Override
        public boolean isEnabled(Level level) {
            return level != Level.DEBUG && level != Level.TRACE;
        }

        @Override
        public void write(Level level, String line) {
            if (isEnabled(level) && (line.contains("JetStream") || level != Level.INFO)) {
                log.add(LocalTime.now() + " " + server + " " + level + " " + line);
            }
        }
    }
}
