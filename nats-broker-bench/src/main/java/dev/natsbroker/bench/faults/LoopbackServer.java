package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A server process on the loopback interface, which keeps its ports and its store across restarts. Owned by the main thread. */
final class LoopbackServer {
    private static final String CONFIGURATION = """
            server_name: %s
            listen: "127.0.0.1:%s"
            http: "127.0.0.1:%s"
            lame_duck_grace_period: "1s"
            lame_duck_duration: "30s"
            jetstream { store_dir: '%s' }
            cluster { name: restarts, listen: "127.0.0.1:%s", routes: [%s] }
            """;

    private record Ports(int clients, int monitoring, int routes) {}

    private final String name;
    private final Ports ports;
    private final Path launcher;
    private final String javaOptions;
    private final Path folder;
    private volatile @Nullable Process process;

    private LoopbackServer(String name, Ports ports, Path launcher, String javaOptions, Path folder) {
        this.name = name;
        this.ports = ports;
        this.launcher = launcher;
        this.javaOptions = javaOptions;
        this.folder = folder;
    }

    /** Configures a cluster of {@code count} servers without starting them. {@code NATS_SERVER_JAVA_OPTS} precedes {@code javaOptions}. */
    static List<LoopbackServer> cluster(int count, Path launcher, String javaOptions, Path folder) throws IOException {
        List<Integer> free = freePorts(3 * count);
        List<LoopbackServer> servers = IntStream.range(0, count)
                .mapToObj(i -> new LoopbackServer(
                        "s" + (i + 1),
                        new Ports(free.get(3 * i), free.get(3 * i + 1), free.get(3 * i + 2)),
                        launcher,
                        javaOptions,
                        folder))
                .toList();
        String routes = servers.stream()
                .map(server -> "\"nats://127.0.0.1:" + server.ports.routes() + '"')
                .collect(Collectors.joining(", "));
        for (LoopbackServer server : servers) {
            server.configure(routes);
        }
        return servers;
    }

    /** Opens all ports at the same time, so that they are distinct. */
    private static List<Integer> freePorts(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < count) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    private void configure(String routes) throws IOException {
        Files.writeString(
                file("conf"),
                CONFIGURATION.formatted(
                        name, ports.clients(), ports.monitoring(), file("store"), ports.routes(), routes));
    }

    private Path file(String ending) {
        return folder.resolve(name + "." + ending);
    }

    String url() {
        return "nats://127.0.0.1:" + ports.clients();
    }

    void start() throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(launcher.toString(), "-c", file("conf").toString());
        builder.environment().putIfAbsent("NATS_SERVER_JAVA_OPTS", javaOptions);
        process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file("log").toFile()))
                .start();
    }

    private Process process() {
        return Objects.requireNonNull(process, "The server was never started");
    }

    ProcessStatus status() {
        requireRunning();
        return new ProcessStatus(process().toHandle());
    }

    void signal(String signal) throws IOException {
        requireRunning();
        Command.run("sh -c", "kill -s " + signal + " " + process().pid());
    }

    private void requireRunning() {
        if (!process().isAlive()) {
            throw new IllegalStateException("Server " + name + " has ended by itself: see " + file("log"));
        }
    }

    void awaitEnd() {
        Patience.await("the end of " + name, () -> !process().isAlive());
    }

    void awaitHealthy() {
        Patience.retry("the health of " + name, () -> page("/healthz"));
    }

    /** Fetches a monitoring endpoint; fails unless the status is 200. */
    byte[] page(String path) throws IOException {
        requireRunning();
        URI page = URI.create("http://127.0.0.1:" + ports.monitoring() + path);
        HttpURLConnection http = (HttpURLConnection) page.toURL().openConnection();
        http.setReadTimeout(10_000);
        try (InputStream body = http.getInputStream()) {
            return body.readAllBytes();
        } finally {
            http.disconnect();
        }
    }

    /** Terminates the process if there is one. May be called from any thread. */
    void destroy() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly().onExit().join();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
