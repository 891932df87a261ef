package dev.natsbroker.app.training;

import dev.natsbroker.broker.NatsBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The workload that a server runs against itself while the JVM records what startup and the first messages need. The launcher's cache is built
 * from that recording. Uses a random port, and exits by itself.
 */
public final class TrainingRun {
    /** Set by the launcher: {@code core} for a server without Spring, {@code full} for one with it, {@code cluster} for a cluster member. */
    public static final String PROPERTY = "natsbroker.training";

    private static final String CONFIGURATION = """
            listen: "127.0.0.1:-1"
            max_payload: 1MB
            write_deadline: "30s"
            jetstream {}
            authorization { timeout: 30 }
            accounts {
              APP { jetstream: enabled, users: [{ user: app, password: app }] }
              SYS { users: [{ user: sys, password: sys, permissions: { publish: { deny: [">"] } } }] }
            }
            system_account: SYS
            no_auth_user: app
            """;

    private static final int CLIENTS = 3;

    private static final String SESSION = """
            CONNECT {"verbose":false,"pedantic":false,"lang":"training","version":"1","headers":true,"no_responders":true}\r
            SUB train.* 1\r
            SUB train.> workers 2\r
            PUB train.one 5\r
            hello\r
            HPUB train.two reply.here 17 22\r
            NATS/1.0\r
            A:B\r
            \r
            hello\r
            PUB nobody.here reply.here 0\r
            \r
            UNSUB 1 1\r
            PUB train.three 2\r
            hi\r
            UNSUB 2\r
            PING\r
            """;
    private static final String SYSTEM_REQUEST = "SUB user.info 3\r\nPUB $SYS.REQ.USER.INFO user.info 0\r\n\r\n";
    private static final List<String> PAGES = List.of("/", "/varz", "/connz?subs=1", "/subsz", "/jsz", "/healthz");

    /** These start Spring, whose classes make a cache half as large again. */
    private static final List<String> ACTUATOR_PAGES = List.of("/actuator/health", "/actuator/prometheus");

    private TrainingRun() {}

    /** Whether this process was started for a training run. */
    public static boolean isWanted() {
        return System.getProperty(PROPERTY) != null;
    }

    private static boolean isFor(String kind) {
        return kind.equals(System.getProperty(PROPERTY));
    }

    /** Writes the configuration file of the server to train, and returns its flags. */
    public static String[] prepare() {
        try {
            Path file =
                    Files.writeString(Files.createTempDirectory("nats-training").resolve("nats.conf"), CONFIGURATION);
            Stream<String> flags = Stream.of("-c", file.toString(), "-sd", String.valueOf(file.getParent()));
            return Stream.concat(flags, isFor("core") ? Stream.empty() : Stream.of("-m", "-1"))
                    .toArray(String[]::new);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Exercises the server that was started with these flags, stops it, and deletes its files. */
    public static void train(NatsBroker server) {
        Path folder = Objects.requireNonNull(server.options().jetStream().storeDirectory());
        try {
            try {
                use(server, folder);
            } finally {
                server.stop();
                Files.walkFileTree(folder, new Removal());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void use(NatsBroker server, Path folder) throws IOException {
        InetSocketAddress clients = server.view().clientAddress();
        for (int i = 0; i < CLIENTS; i++) {
            talk(clients);
        }
        TrainingSockets.readPages(server, PAGES);
        if (isFor("full")) {
            TrainingSockets.readPages(server, ACTUATOR_PAGES);
        }
        TrainingTls.run(folder);
        TrainingLinks.runLeafNode(folder);
        if (isFor("cluster")) {
            TrainingCluster.run(folder);
            TrainingLinks.runGateway();
        } else {
            new TrainingLoad(clients, clients).run();
            new TrainingStreams(clients, 1).run();
            new TrainingStreams(clients, 1).runSteadily();
        }
        // Most starts find an existing store.
        server.stop();
        NatsBroker.start(server.options()).stop();
    }

    /** Deletes files and tolerates concurrent deletion: the store may still be removing a deleted stream. */
    private static final class Removal extends SimpleFileVisitor<Path> {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
            requireGone(failure);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure) throws IOException {
            if (failure != null) {
                requireGone(failure);
            }
            Files.deleteIfExists(directory);
            return FileVisitResult.CONTINUE;
        }

        private static void requireGone(IOException failure) throws IOException {
            if (!(failure instanceof NoSuchFileException)) {
                throw failure;
            }
        }
    }

    private static void talk(InetSocketAddress clients) throws IOException {
        try (Socket socket = TrainingSockets.connect(clients)) {
            TrainingSockets.exchange(socket, SESSION, "PONG");
            TrainingSockets.exchange(socket, SYSTEM_REQUEST, "MSG user.info");
        }
    }
}
