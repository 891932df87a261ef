package dev.natsbroker.bench.faults;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The server process on one host of the {@link Network}. Owned by the main thread. */
final class Server {
    private static final String CONFIGURATION = """
            server_name: %s
            listen: "%2$s:4222"
            http: "%2$s:8222"
            lame_duck_grace_period: "1s"
            lame_duck_duration: "30s"
            jetstream { store_dir: '%3$s' }
            cluster { name: faults, listen: "%2$s:6222", routes: [%4$s] }
            accounts {
              APP { jetstream: enabled, users: [{user: app, password: app}] }
              SYS { users: [{user: sys, password: sys}] }
            }
            system_account: SYS
            """;
    /** A server distinguishes a power loss from a crash by the boot id, so each server gets its own. */
    private static final String START = "mount --bind \"$1\" /proc/sys/kernel/random/boot_id && exec \"$2\" -c \"$3\"";

    static final String JAVA_OPTIONS = "NATS_SERVER_JAVA_OPTS";

    private static final String USUAL_OPTIONS = "-XX:TieredStopAtLevel=1 -Xmx512m";

    /** Gives several event loops and lanes on any machine. A later option overrides it. */
    private static final String PROCESSORS = "-XX:ActiveProcessorCount=8 ";

    private final int host;
    private final Network network;
    private final Volume volume;
    private final Path launcher;
    private final Path folder;
    private int generation = 1;
    private UUID boot = UUID.randomUUID();
    private @Nullable Process process;

    Server(int host, Network network, Volume volume, Path launcher, Path folder) {
        this.host = host;
        this.network = network;
        this.volume = volume;
        this.launcher = launcher;
        this.folder = folder;
    }

    int host() {
        return host;
    }

    String address() {
        return Network.addressOf(host);
    }

    Volume volume() {
        return volume;
    }

    String name() {
        return "s" + host + "-" + generation;
    }

    /** Makes the server a different member from its next start on. */
    void rename() {
        generation++;
    }

    Path file(String ending) {
        return folder.resolve("s" + host + "." + ending);
    }

    void start() throws IOException {
        String routes = IntStream.rangeClosed(1, network.hosts())
                .mapToObj(each -> "\"nats://" + Network.addressOf(each) + ":6222\"")
                .collect(Collectors.joining(", "));
        Files.writeString(file("conf"), CONFIGURATION.formatted(name(), address(), volume.store(), routes));
        Files.writeString(file("boot"), boot + "\n");
        ProcessBuilder builder =
                new ProcessBuilder("ip", "netns", "exec", Network.namespaceOf(host), "sh", "-c", START, "sh");
        Stream.of(file("boot"), launcher, file("conf"))
                .forEach(path -> builder.command().add(path.toString()));
        builder.environment().put(JAVA_OPTIONS, PROCESSORS + System.getenv().getOrDefault(JAVA_OPTIONS, USUAL_OPTIONS));
        process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(file("log").toFile()))
                .start();
    }

    /** Signals all servers with one command, so that they are hit at the same time. */
    static void signal(String signal, List<Server> servers) throws IOException {
        servers.forEach(Server::requireRunning);
        String pids =
                servers.stream().map(server -> " " + server.process().pid()).collect(Collectors.joining());
        Command.run("sh -c", "kill -s " + signal + pids);
    }

    private Process process() {
        return Objects.requireNonNull(process, "The server was never started");
    }

    void requireRunning() {
        if (!process().isAlive()) {
            throw new IllegalStateException("Server " + this + " has ended by itself with status "
                    + process().exitValue() + ": see " + file("log"));
        }
    }

    void awaitEnd() {
        Patience.await("the end of " + this, () -> !process().isAlive());
    }

    /** Waits until SIGSTOP has taken effect: each thread first finishes its current write. */
    void awaitPause() {
        Patience.await("the pause of " + this, new ProcessStatus(process().toHandle())::isPaused);
    }

    long lanes() throws IOException {
        return new ProcessStatus(process().toHandle()).countThreads("nats-js-\\d+");
    }

    /** The number of lines in its log, across all restarts, that contain this ASCII string. */
    long countLogged(String words) throws IOException {
        try (Stream<String> lines = Files.lines(file("log"), ISO_8859_1)) { // a kill may truncate a multibyte character
            return lines.filter(line -> line.contains(words)).count();
        }
    }

    /** See {@link Volume#cutPower}; the process has exited. */
    boolean cutPower() throws IOException {
        boot = UUID.randomUUID();
        return volume.cutPower();
    }

    /** Fetches a monitoring endpoint; fails unless the status is 200. */
    String page(String path) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://" + address() + ":8222" + path).toURL().openConnection();
        http.setConnectTimeout(10_000);
        http.setReadTimeout(10_000);
        boolean isOk = http.getResponseCode() == HttpURLConnection.HTTP_OK;
        try (InputStream body = isOk ? http.getInputStream() : http.getErrorStream()) {
            String text = body == null ? "" : new String(body.readAllBytes(), UTF_8);
            if (!isOk) {
                throw new IOException(path + " of " + this + " says " + text);
            }
            return text;
        }
    }

    @Override
    public String toString() {
        return name();
    }
}
