package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.runtime.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A nats-server in a process of its own, with its monitoring on; which one, {@value #PATH} says. */
public final class ReferenceServer implements TestServer {
    /** The system property with the path of a nats-server. */
    static final String PATH = "test.nats-server";

    private static final Pattern CLIENT_PORT = Pattern.compile("Listening for client connections on .*:(\\d+)$");
    private static final Pattern MONITOR_PORT = Pattern.compile("Starting http monitor on .*:(\\d+)$");
    private static final Pattern WEB_SOCKET_PORT = Pattern.compile("Listening for websocket clients on .*:(\\d+)$");
    private static final Pattern CLUSTER_PORT = Pattern.compile("Listening for route connections on .*:(\\d+)$");
    private static final Pattern LEAF_PORT = Pattern.compile("Listening for leafnode connections on .*:(\\d+)$");
    private static final Pattern GATEWAY_PORT = Pattern.compile("Listening for gateways connections on .*:(\\d+)$");
    private static final Pattern CLUSTER_WITH_PORT = Pattern.compile("cluster \\{(?! name: \\S+ })");
    private static final int ASK_MAX = 200;

    private final Process process;
    private final Path conf;
    private final HttpClient http = HttpClient.newHttpClient();
    private int port;
    private int monitorPort;
    private int webSocketPort;
    private int clusterPort;
    private int gatewayPort;
    private int leafNodePort;

    private ReferenceServer(Process process, Path conf) {
        this.process = process;
        this.conf = conf;
    }

    /** Whether the tests that can talk to either server shall talk to nats-server. */
    public static boolean isChosen() {
        return TestServer.isReference();
    }

    /** Starts one with this configuration, on free ports of the loopback interface. */
    public static ReferenceServer start(String text) {
        String executable = Objects.requireNonNull(System.getProperty(PATH), "name a nats-server with -D" + PATH);
        try {
            Path conf = Files.createTempFile("reference", ".conf");
            Files.writeString(conf, text);
            Process process = new ProcessBuilder(
                            executable, "-c", conf.toString(), "-a", "127.0.0.1", "-p", "-1", "-m", "-1")
                    .redirectErrorStream(true)
                    .start();
            ReferenceServer server = new ReferenceServer(process, conf);
            server.awaitReady();
            return server;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void awaitReady() throws IOException {
        BufferedReader log = process.inputReader(StandardCharsets.UTF_8);
        StringBuilder seen = new StringBuilder();
        boolean hasCluster = CLUSTER_WITH_PORT.matcher(Files.readString(conf)).find(); // its port opens last
        boolean isReady = false;
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            seen.append(line).append('\n');
            Matcher client = CLIENT_PORT.matcher(line);
            Matcher monitor = MONITOR_PORT.matcher(line);
            Matcher cluster = CLUSTER_PORT.matcher(line);
            Matcher leafNode = LEAF_PORT.matcher(line);
            Matcher gateway = GATEWAY_PORT.matcher(line);
            Matcher webSocket = WEB_SOCKET_PORT.matcher(line);
            if (client.find()) {
                port = Integer.parseInt(client.group(1));
            } else if (leafNode.find()) {
                leafNodePort = Integer.parseInt(leafNode.group(1));
            } else if (gateway.find()) {
                gatewayPort = Integer.parseInt(gateway.group(1));
            } else if (cluster.find()) {
                clusterPort = Integer.parseInt(cluster.group(1));
            } else if (webSocket.find()) {
                webSocketPort = Integer.parseInt(webSocket.group(1));
            } else if (monitor.find()) {
                monitorPort = Integer.parseInt(monitor.group(1));
            }
            isReady |= line.contains("Server is ready");
            if (isReady && (clusterPort > 0 || !hasCluster)) {
                keepReading(log);
                return;
            }
        }
        throw new IllegalStateException("The reference server did not start:\n" + seen);
    }

    /** A full pipe would stop the server. */
    private static void keepReading(BufferedReader log) {
        Thread reader = new Thread(() -> readToEnd(log), "reference-log");
        reader.setDaemon(true);
        reader.start();
    }

    private static void readToEnd(BufferedReader log) {
        try {
            while (log.readLine() != null) {
                // nobody asks for it
            }
        } catch (IOException ended) {
            // the process is gone
        }
    }

    @Override
    public int port() {
        return port;
    }

    @Override
    public int webSocketPort() {
        return webSocketPort;
    }

    @Override
    public int clusterPort() {
        return clusterPort;
    }

    @Override
    public int leafNodePort() {
        return leafNodePort;
    }

    @Override
    public int gatewayPort() {
        return gatewayPort;
    }

    @Override
    public void advance(Duration step) {
        // real time passes by itself
    }

    @Override
    public boolean hasManualClock() {
        return false;
    }

    @Override
    public String closeReason(long clientId) {
        for (int i = 0; i < ASK_MAX; i++) {
            JsonNode page = ask("/connz?state=closed&limit=10000");
            for (JsonNode connection : page.path("connections")) {
                if (connection.path("cid").asLong() == clientId) {
                    return connection.path("reason").asString();
                }
            }
        }
        throw new AssertionError("client " + clientId + " is not among the closed ones");
    }

    @Override
    public long slowConsumers() {
        return ask("/varz").path("slow_consumers").asLong();
    }

    @Override
    public int mqttPort() {
        return ask("/varz").path("mqtt").path("port").asInt();
    }

    /** Whether {@code account} has a route of its own now. */
    boolean hasRouteOf(String account) {
        return ask("/routez").path("routes").findValuesAsString("account").contains(account);
    }

    public JsonNode ask(String page) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + monitorPort + page))
                    .build();
            return new JsonMapper()
                    .readTree(http.send(request, HttpResponse.BodyHandlers.ofString())
                            .body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void enterLameDuckMode() {
        signal("-USR2");
    }

    @Override
    public void reload(String text) {
        JsonNode before = ask("/varz").path("config_load_time");
        try {
            Files.writeString(conf, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        signal("-HUP");
        Await.until("the reload", () -> !ask("/varz").path("config_load_time").equals(before));
    }

    /** Has the server read its configuration again, with {@code after} in the place of {@code before}; does not wait for it. */
    void reloadWith(String before, String after) throws IOException {
        Files.writeString(conf, Files.readString(conf).replace(before, after));
        signal("-HUP");
    }

    private void signal(String signal) {
        try {
            new ProcessBuilder("kill", signal, Long.toString(process.pid()))
                    .start()
                    .waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public boolean awaitStopped(Duration timeout) {
        try {
            return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Lets the server end in order. */
    public void stop() {
        // Process.destroy also closes the pipe, and the next log line would kill the server with SIGPIPE.
        process.toHandle().destroy();
        awaitStopped(Await.LIMIT);
        close();
    }

    @Override
    public void close() {
        process.destroyForcibly();
        awaitStopped(Await.LIMIT);
        try {
            Files.delete(conf);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
