package dev.natsbroker.app.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.app.NatsServerApplication;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** One server of a cluster as a child process, of the last release or of this version. Thread-safe. */
public final class ClusterServer implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** So that both forms of the store change hands. */
    private static final String ENCRYPTED = "S1";

    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private final Process process;
    private final Path log;

    /** Starts {@code command} with the store that a server of this name has left in the folder, and with routes to the others. */
    ClusterServer(List<String> command, Path folder, String name, List<ClusterServer> others, String... more)
            throws Exception {
        List<String> routes = new ArrayList<>();
        for (ClusterServer other : others) {
            routes.add("\"nats://127.0.0.1:" + other.port("Listening for route connections") + '"');
        }
        Path file = Files.writeString(
                folder.resolve(name + ".conf"),
                """
                server_name: %s
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                jetstream { store_dir: '%s' %s }
                cluster { name: C1, listen: "127.0.0.1:-1", routes: %s }
                """.formatted(
                                        name,
                                        folder.resolve(name),
                                        name.equals(ENCRYPTED) ? ", key: 'the key of one server'" : "",
                                        routes)
                        + String.join("\n", more));
        log = Files.createTempFile(folder, name + '-', ".log");
        ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
        builder.command().addAll(List.of("-c", file.toString()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("NATS_SERVER_JAVA_OPTS", QUICK_START);
        process = builder.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** The command that starts this version. */
    public static List<String> current() {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                QUICK_START,
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                NatsServerApplication.class.getName());
    }

    int clientPort() throws Exception {
        return port("Listening for client connections");
    }

    private int port(String announcement) throws Exception {
        Pattern pattern = Pattern.compile(announcement + " on \\S+:(\\d+)\\R");
        return eventually(() -> {
            Matcher line = pattern.matcher(log());
            if (!line.find()) {
                assertThat(process.isAlive()).as("runs:%n%s", log()).isTrue();
                throw new IOException("no line '" + announcement + "' in:\n" + log());
            }
            return Integer.parseInt(line.group(1));
        });
    }

    void awaitHealthy() throws Exception {
        URI health = URI.create("http://127.0.0.1:" + port("Starting http monitor") + "/healthz");
        eventually(() -> {
            HttpURLConnection http = (HttpURLConnection) health.toURL().openConnection();
            try {
                http.setReadTimeout((int) TIMEOUT.toMillis());
                if (http.getResponseCode() != HttpURLConnection.HTTP_OK) {
                    throw new IOException("/healthz answers " + http.getResponseCode() + " after:\n" + log());
                }
                return true;
            } finally {
                http.disconnect();
            }
        });
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    /** As an operator does it, by SIGTERM. */
    void stop() throws IOException, InterruptedException {
        process.destroy();
        assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("has stopped:%n%s", log())
                .isTrue();
    }

    /** The result of the first call that throws no {@link IOException}. */
    static <T> T eventually(Callable<T> call) throws Exception {
        return Awaitility.await()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(call, result -> true);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
