package dev.natsbroker.bench.faults;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.lock.NatsLockRegistry;
import io.nats.client.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.FileSystemUtils;

/**
 * Takes down the servers of a cluster in turn, in each of four ways, while an application that uses the starter runs. The application must
 * make progress while a server is down, and its guarantees must hold. Speed is reported but not checked.
 *
 * <p>The application knows the address of one server. A server returns with the same ports and store. The workloads and their checks:
 *
 * <ul>
 *   <li>Requests to a {@code @Subscribe} method. Each reply matches its request.
 *   <li>Orders in an R3 stream, retried with their id. Each is stored once and in order, and reaches a {@code @JetStreamListener}.
 *   <li>Writes to a bucket, and a watch. Revisions only increase, and the last one arrives.
 *   <li>Two registries that compete for a lock. There is one holder at a time, with increasing fencing tokens.
 * </ul>
 */
public final class RestartRound {
    private static final int SERVERS = 3;

    /** How a server is taken down. */
    private enum Absence {
        LAME_DUCK("USR2"),
        TERMINATED("TERM"),
        KILLED("KILL"),
        PAUSED("STOP");

        private final String signal;

        Absence(String signal) {
            this.signal = signal;
        }
    }

    private final List<LoopbackServer> servers;
    private final Shop shop;
    private final Connection connection;

    private RestartRound(List<LoopbackServer> servers, Shop shop, Connection connection) {
        this.servers = servers;
        this.shop = shop;
        this.connection = connection;
    }

    /** Runs a round with the launcher that the argument names. Exits with 1 on failure. */
    public static void main(String[] args) throws IOException {
        Path folder = Files.createTempDirectory("nats-restarts-");
        System.out.println("Logs and stores are in " + folder + ", which stays if the round fails");
        List<LoopbackServer> servers =
                LoopbackServer.cluster(SERVERS, Path.of(args[0]), "-XX:TieredStopAtLevel=1 -Xmx512m", folder);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> servers.forEach(LoopbackServer::destroy)));
        List<String> broken;
        try {
            broken = run(servers);
        } finally {
            servers.forEach(LoopbackServer::destroy);
        }
        broken.stream().limit(20).forEach(promise -> System.out.println("Broken: " + promise));
        if (broken.isEmpty()) {
            System.out.println("All promises were kept");
            FileSystemUtils.deleteRecursively(folder);
        }
        System.exit(broken.isEmpty() ? 0 : 1);
    }

    private static List<String> run(List<LoopbackServer> servers) throws IOException {
        for (LoopbackServer server : servers) {
            server.start();
        }
        servers.forEach(LoopbackServer::awaitHealthy);
        try (ConfigurableApplicationContext application = new SpringApplicationBuilder(Shop.class)
                .properties(Shop.PROPERTIES.toArray(String[]::new))
                .properties("nats.servers=" + servers.get(0).url())
                .run()) {
            KeyValueOperations keyValue = application.getBean(KeyValueOperations.class);
            NatsLockRegistry locks = application.getBean(NatsLockRegistry.class);
            Shop shop = application.getBean(Shop.class);
            try (NatsLockRegistry rival = new NatsLockRegistry(keyValue, locks.getLease())) {
                shop.open(
                        application.getBean(NatsOperations.class),
                        application.getBean(JetStreamOperations.class),
                        keyValue,
                        List.of(locks, rival));
                new RestartRound(servers, shop, application.getBean(Connection.class)).takeAllAway();
                return shop.finish();
            }
        }
    }

    private void takeAllAway() throws IOException {
        awaitProgress();
        shop.activities().forEach(Activity::takeLongestMillis);
        print("longest pause, ms", Activity::name);
        for (Absence absence : Absence.values()) {
            List<LoopbackServer> left = new ArrayList<>(servers);
            while (!left.isEmpty()) { // the application's current server first
                LoopbackServer next =
                        left.stream().filter(this::isConnected).findFirst().orElse(left.get(0));
                left.remove(next);
                takeAway(next, absence);
            }
        }
        print("in all", Activity::count);
    }

    private boolean isConnected(LoopbackServer server) {
        return server.url().equals(connection.getConnectedUrl());
    }

    private void takeAway(LoopbackServer server, Absence absence) throws IOException {
        String title = absence + " " + server + (isConnected(server) ? ", connected" : "");
        server.signal(absence.signal);
        if (absence == Absence.PAUSED) {
            awaitProgress();
            server.signal("CONT");
        } else {
            server.awaitEnd();
            awaitProgress();
            server.start();
        }
        servers.forEach(LoopbackServer::awaitHealthy);
        awaitProgress();
        print(title, Activity::takeLongestMillis);
    }

    private void awaitProgress() {
        shop.activities().forEach(Activity::awaitProgress);
    }

    private void print(String title, Function<Activity, Object> cell) {
        String cells = shop.activities().stream()
                .map(activity -> "%12s".formatted(cell.apply(activity)))
                .collect(Collectors.joining());
        System.out.printf("%-26s%s%n", title, cells);
    }
}
