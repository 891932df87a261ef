package dev.natsbroker.bench.faults;

import dev.natsbroker.broker.json.GoJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.util.FileSystemUtils;
import tools.jackson.databind.JsonNode;

/**
 * Measures the cost of many replicated streams to a cluster: on creation, when idle, and after all servers are killed. Nothing may be lost;
 * speed is reported but not checked.
 */
public final class StreamsRound {
    private static final int SHOWN_MAX = 20;
    /** A server is not idle before it has written the new messages to their streams' files, which it starts within a minute. */
    private static final Duration REST = Duration.ofSeconds(100);

    private static final Duration WATCH = Duration.ofSeconds(20);

    private final List<LoopbackServer> servers;
    private final int streams;

    private StreamsRound(List<LoopbackServer> servers, int streams) {
        this.servers = servers;
        this.streams = streams;
    }

    /** Takes the server launcher and the number of streams. Exits with 1 if the round fails, and with 2 for an invalid argument. */
    public static void main(String[] args) throws IOException {
        if (args.length != 2 || !args[1].matches("[1-9][0-9]{0,5}")) {
            System.err.println(
                    "Cannot read " + List.of(args) + ": give the launcher of the server, and 1 to 999999 streams");
            System.exit(2);
        }
        Path folder = Files.createTempDirectory("nats-streams-");
        System.out.println("Logs and stores are in " + folder + ", which stays if the round fails");
        // Measures servers with the launcher's default JVM options.
        List<LoopbackServer> servers = LoopbackServer.cluster(ManyStreams.REPLICAS, Path.of(args[0]), "", folder);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> servers.forEach(LoopbackServer::destroy)));
        List<String> broken;
        try {
            broken = new StreamsRound(servers, Integer.parseInt(args[1])).run();
        } finally {
            servers.forEach(LoopbackServer::destroy);
        }
        broken.stream().limit(SHOWN_MAX).forEach(promise -> System.out.println("Broken: " + promise));
        if (broken.isEmpty()) {
            System.out.println("All streams, consumers and messages are there");
            FileSystemUtils.deleteRecursively(folder);
        }
        System.exit(broken.isEmpty() ? 0 : 1);
    }

    private List<String> run() throws IOException {
        startAll();
        create();
        watchAtRest();
        killAndRestart();
        return check();
    }

    private void startAll() throws IOException {
        for (LoopbackServer server : servers) {
            server.start();
        }
        Patience.await("healthy servers", () -> {
            for (LoopbackServer server : servers) {
                server.page("/healthz");
            }
            return true;
        });
    }

    private int consumers() {
        return streams * ManyStreams.CONSUMERS.size();
    }

    private void create() {
        try (Client client = Client.of(servers.get(0))) {
            ManyStreams many = new ManyStreams(client, streams);
            time("Created " + streams + " streams", many, many::createStreams);
            time("Created " + consumers() + " consumers", many, many::createConsumers);
            time("Published " + streams + " messages", many, many::publish);
        }
    }

    private static void time(String what, ManyStreams many, Runnable step) {
        long begin = System.nanoTime();
        step.run();
        System.out.printf(
                "%s in %.1f s, with %d requests repeated%n", what, secondsSince(begin), many.takeRepetitions());
    }

    private void watchAtRest() throws IOException {
        Patience.pause(REST.toMillis());
        List<Duration> before = new ArrayList<>();
        for (LoopbackServer server : servers) {
            before.add(server.status().processorTime());
        }
        long begin = System.nanoTime();
        Patience.pause(WATCH.toMillis());
        double seconds = secondsSince(begin);
        System.out.printf("Idle for %d s, after %d s of rest%n", WATCH.toSeconds(), REST.toSeconds());
        for (int i = 0; i < servers.size(); i++) {
            ProcessStatus status = servers.get(i).status();
            double share = seconds(status.processorTime().minus(before.get(i))) / seconds;
            System.out.printf(
                    "  %s: %.1f %% of a core, %d MiB resident%n",
                    servers.get(i), 100 * share, status.residentBytes() >> 20);
        }
    }

    private void killAndRestart() throws IOException {
        for (LoopbackServer server : servers) {
            server.signal("KILL");
        }
        servers.forEach(LoopbackServer::awaitEnd);
        long begin = System.nanoTime();
        startAll();
        System.out.printf("After kill -9 of all, healthy %.1f s after their start%n", secondsSince(begin));
        for (LoopbackServer server : servers) {
            ProcessStatus status = server.status();
            System.out.printf(
                    "  %s: %.1f s of processor time, %d MiB resident%n",
                    server, seconds(status.processorTime()), status.residentBytes() >> 20);
        }
    }

    private List<String> check() {
        List<String> broken = new ArrayList<>();
        try (Client client = Client.of(servers.get(0))) {
            ManyStreams many = new ManyStreams(client, streams);
            time("Checked " + streams + " streams", many, () -> broken.addAll(many.violations()));
        }
        List<Integer> expected = List.of(streams, consumers(), streams);
        for (LoopbackServer server : servers) {
            List<Integer> held = heldBy(server);
            if (!held.equals(expected)) {
                broken.add(server + " holds " + held + " streams, consumers and messages instead of " + expected);
            }
        }
        return broken;
    }

    /** The numbers of streams, consumers and messages that a server stores, whether or not it is their leader. */
    private static List<Integer> heldBy(LoopbackServer server) {
        JsonNode totals = GoJson.tree(Patience.retry("the totals of " + server, () -> server.page("/jsz")));
        return List.of(
                totals.path("streams").asInt(0),
                totals.path("consumers").asInt(0),
                totals.path("messages").asInt(0));
    }

    private static double secondsSince(long beginNanos) {
        return seconds(Duration.ofNanos(System.nanoTime() - beginNanos));
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }
}
