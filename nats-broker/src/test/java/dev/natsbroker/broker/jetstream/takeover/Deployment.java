package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.NatsBrokerBuilder;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.ReferenceServer;
import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Store directories on which both kinds of server run with the same configuration. Account {@code accounts} is named like a directory of this server. */
final class Deployment implements AutoCloseable {
    final Queue<String> log = new ConcurrentLinkedQueue<>();

    private final Path folder;
    private final List<ReferenceServer> references = new ArrayList<>();
    private final List<NatsBroker> brokers = new ArrayList<>();
    private String encryption = "";
    private String accounts = """
            accounts {
              A { jetstream: enabled, users: [{ user: a, password: a }] }
              accounts { jetstream: enabled, users: [{ user: b, password: b }] }
            }
            """;
    private boolean isCluster;

    Deployment(Path folder) {
        this.folder = folder;
    }

    /** @param keys the keys of the {@code jetstream} block */
    Deployment encrypted(String keys) {
        encryption = keys;
        return this;
    }

    /** @param lines of nats.conf */
    Deployment accounts(String lines) {
        accounts = lines;
        return this;
    }

    Deployment clustered() {
        isCluster = true;
        return this;
    }

    Path store(String server) {
        return folder.resolve(server).resolve("jetstream");
    }

    private String configuration(String server, List<Integer> routePorts) {
        List<String> routes = routePorts.stream()
                .map(port -> "'nats://127.0.0.1:" + port + "'")
                .toList();
        return """
                server_name: %s
                server_tags: [%1$s]
                listen: "127.0.0.1:-1"
                jetstream { store_dir: '%s', max_file_store: 1G, %s }
                """.formatted(server, folder.resolve(server), encryption)
                + accounts
                + (isCluster ? "cluster { name: C, listen: '127.0.0.1:-1', routes: " + routes + " }" : "");
    }

    /** nats-server does not start a cluster without a route, so the first member gets {@code seedPort}. */
    ReferenceServer startReference(String server, Integer... seedPort) {
        List<Integer> routes = seedPort.length > 0
                ? List.of(seedPort)
                : references.stream().map(ReferenceServer::clusterPort).toList();
        references.add(ReferenceServer.start(configuration(server, routes)));
        return references.get(references.size() - 1);
    }

    void stop(ReferenceServer server, boolean kill) {
        references.remove(server);
        if (kill) {
            server.close();
        } else {
            server.stop();
        }
    }

    BrokerOptions options(String server) {
        List<Integer> routes = brokers.stream()
                .filter(broker -> isCluster && broker.isRunning())
                .map(broker -> broker.clusterUri().getPort())
                .toList();
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(configuration(server, routes), BrokerOptions.defaults())
                .options();
    }

    NatsBroker start(String server) {
        return start(server, builder -> builder);
    }

    NatsBroker start(String server, UnaryOperator<NatsBrokerBuilder> change) {
        brokers.add(change.apply(NatsBroker.builder().options(options(server)).log(logTo(log::add)))
                .start());
        return brokers.get(brokers.size() - 1);
    }

    static ServerLog logTo(Consumer<String> lines) {
        return new ServerLog() {
            @Override
            public boolean isEnabled(ServerLog.Level level) {
                return level != ServerLog.Level.DEBUG && level != ServerLog.Level.TRACE;
            }

            @Override
            public void write(ServerLog.Level level, String line) {
                lines.accept(level + " " + line);
            }
        };
    }

    List<String> errors() {
        return log.stream().filter(line -> line.startsWith("ERROR JetStream")).toList();
    }

    @Override
    public void close() {
        references.forEach(ReferenceServer::close);
        brokers.forEach(NatsBroker::stop);
    }
}
