package dev.natsbroker.broker.retention;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.monitoring.jetstream.JetStreamProblems;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** A cluster of three servers with JetStream and all ports, and a fourth server behind a gateway. The test moves their clock. */
final class Fleet implements AutoCloseable {
    static final int SERVERS = 4;

    static final int HUB_SERVERS = 3;

    /** The pooled routes and that of the system account, to each other server. */
    private static final int ROUTES = (HUB_SERVERS - 1) * 4;

    private static final List<String> PAGES = List.of(
            "varz",
            "connz?state=all&subs=1",
            "routez",
            "gatewayz",
            "leafz",
            "accountz",
            "jsz?consumers=1",
            "findingsz",
            "refusalz",
            "healthz");

    private final ManualClock clock = new ManualClock(Instant.parse("2027-01-01T00:00:00Z"));
    private final List<NatsBroker> servers = new ArrayList<>();
    private final Path folder;
    private final Function<Path, String> conf;

    /** @param conf further lines of nats.conf, for a server with this folder; it is asked again for each reload */
    Fleet(Path folder, Function<Path, String> conf) {
        this.folder = folder;
        this.conf = conf;
        for (int number = 0; number < SERVERS; number++) {
            servers.add(start(textOf(number)));
        }
        for (NatsBroker server : servers.subList(0, HUB_SERVERS)) {
            Await.until(
                    "a healthy cluster",
                    () -> JetStreamProblems.describe(server.view().jetStream()).isEmpty() && hasOnlyOwnLinks(server));
        }
    }

    private String textOf(int number) {
        Path own = folder.resolve("S" + number);
        if (number == HUB_SERVERS) {
            return """
                    server_name: FAR
                    listen: "127.0.0.1:-1"
                    http: "127.0.0.1:-1"
                    gateway { name: FAR, listen: "127.0.0.1:-1", gateways: [{name: HUB, url: '%s'}] }
                    %s
                    """.formatted(server(0).gatewayUri(), conf.apply(own));
        }
        return """
                server_name: S%d
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                max_closed_clients: 5
                jetstream { store_dir: '%s' }
                cluster { name: HUB, listen: "127.0.0.1:-1", connect_retries: 1, routes: [%s] }
                gateway { name: HUB, listen: "127.0.0.1:-1" }
                leafnodes { listen: "127.0.0.1:-1" }
                websocket { listen: "127.0.0.1:-1", no_tls: true }
                mqtt { listen: "127.0.0.1:-1" }
                %s
                """.formatted(number, own, number == 0 ? "" : "'" + server(0).clusterUri() + "'", conf.apply(own));
    }

    private NatsBroker start(String text) {
        return NatsBroker.builder().options(optionsOf(text)).clock(clock).start();
    }

    private static BrokerOptions optionsOf(String text) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(text, BrokerOptions.defaults())
                .options();
    }

    /** One of the servers of the cluster, in turn. */
    NatsBroker server(int number) {
        return servers.get(number % HUB_SERVERS);
    }

    List<NatsBroker> servers() {
        return servers;
    }

    void reload() {
        for (int number = 0; number < SERVERS; number++) {
            servers.get(number).reload(optionsOf(textOf(number)));
        }
    }

    /** Reads the monitoring pages, which keep histories and caches of their own. */
    void monitor() {
        for (NatsBroker server : servers) {
            int port = Objects.requireNonNull(server.view().monitorAddress()).getPort();
            for (String page : PAGES) {
                try (InputStream in = URI.create("http://127.0.0.1:" + port + "/" + page)
                        .toURL()
                        .openStream()) {
                    in.readAllBytes();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private static boolean hasOnlyOwnLinks(NatsBroker server) {
        return Objects.requireNonNull(server.view().servers()).routes(false).size() == ROUTES;
    }

    void pass(Duration time) {
        clock.advance(time);
    }

    /** What the heap budgets of all servers count. */
    long budgeted() {
        return servers.stream()
                .mapToLong(server -> server.view().accounts().heap().total())
                .sum();
    }

    @Override
    public void close() {
        servers.forEach(NatsBroker::stop);
    }
}
