package dev.natsbroker.app.training;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** The cluster part of the training run: three servers in this JVM route messages and replicate streams. Single-threaded. */
final class TrainingCluster implements AutoCloseable {
    private static final int SERVERS = 3;
    private static final Duration JOIN_MAX = Duration.ofSeconds(60);
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(20);
    private static final String CONFIGURATION = """
            server_name: %s
            listen: "127.0.0.1:-1"
            http: "127.0.0.1:-1"
            cluster { name: training, listen: "127.0.0.1:-1", routes: [%s], %s }
            """;

    private static final String TLS = "tls { cert_file: '%1$s', key_file: '%1$s', ca_file: '%1$s', timeout: 30 }";
    private static final List<String> PAGES = List.of("/jsz", "/routez", "/raftz");

    private final List<NatsBroker> servers = new ArrayList<>();

    private TrainingCluster() {}

    /** Runs the training with stores in {@code folder}. */
    static void run(Path folder) throws IOException {
        try (TrainingCluster cluster = new TrainingCluster()) {
            cluster.startAll(folder, "");
            TrainingSockets.readPages(cluster.servers.get(0), PAGES);
            new TrainingLoad(cluster.address(0), cluster.address(1)).run();
            new TrainingStreams(cluster.address(0), SERVERS).run();
        }
        // A member usually starts with a store, and its routes usually have TLS.
        try (TrainingCluster cluster = new TrainingCluster()) {
            cluster.startAll(folder, TLS.formatted(TrainingCertificate.EC.writeTo(folder)));
            new TrainingStreams(cluster.address(0), SERVERS).runSteadily();
        } catch (GeneralSecurityException e) {
            throw new IOException("the Java runtime cannot make the certificate of the training", e);
        }
    }

    private void startAll(Path folder, String tls) throws IOException {
        for (int i = 1; i <= SERVERS; i++) {
            start("n" + i, folder, tls);
        }
        awaitJoined();
    }

    private void start(String name, Path folder, String tls) {
        String routes =
                servers.stream().map(server -> "\"" + server.clusterUri() + '"').collect(Collectors.joining(","));
        BrokerOptions withStore = BrokerOptions.builder()
                .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(folder.resolve(name)))
                .build();
        servers.add(NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(CONFIGURATION.formatted(name, routes, tls), withStore)
                .options()));
    }

    private void awaitJoined() throws IOException {
        long deadline = System.nanoTime() + JOIN_MAX.toNanos();
        while (!servers.stream().allMatch(TrainingCluster::hasJoined)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("the servers have not formed a cluster within " + JOIN_MAX.toSeconds() + " s");
            }
            LockSupport.parkNanos(LOOK_INTERVAL.toNanos());
        }
    }

    private static boolean hasJoined(NatsBroker server) {
        BrokerView view = server.view();
        int routesToEach = server.options().cluster().poolSize() + 1; // the system account has a dedicated route
        return Objects.requireNonNull(view.servers()).routes(false).size() == (SERVERS - 1) * routesToEach
                && JetStreamProblems.describe(Objects.requireNonNull(view.jetStream()))
                        .isEmpty();
    }

    private InetSocketAddress address(int server) {
        return servers.get(server).view().clientAddress();
    }

    @Override
    public void close() {
        servers.forEach(NatsBroker::stop);
    }
}
