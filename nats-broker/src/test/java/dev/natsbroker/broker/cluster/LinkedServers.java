package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Brokers in this JVM with leaf node connections or gateways. They share a log, and a clock that only the test moves. */
final class LinkedServers implements AutoCloseable {
    private final List<NatsBroker> servers = new ArrayList<>();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final ManualClock clock = new ManualClock(Instant.parse("2027-01-01T00:00:00Z"));

    /** Starts a server with further lines of nats.conf. */
    NatsBroker start(String name, String conf) {
        NatsBroker server = NatsBroker.builder()
                .options(options(name, conf))
                .clock(clock)
                .log(new Log())
                .start();
        servers.add(server);
        return server;
    }

    static BrokerOptions options(String name, String conf) {
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("server_name: " + name + "\nlisten: \"127.0.0.1:-1\"\n" + conf, BrokerOptions.defaults())
                .options();
    }

    void advance(Duration step) {
        clock.advance(step);
    }

    void awaitLog(String part) {
        Await.until(part + " in the log", () -> lines.stream().anyMatch(line -> line.contains(part)));
    }

    List<String> log() {
        return lines;
    }

    static RawClient connect(NatsBroker server, String... fields) {
        return RawClient.connect(server.port(), fields).answeringPings();
    }

    static ServersView linksOf(NatsBroker server) {
        return Objects.requireNonNull(server.view().servers());
    }

    /** The subjects that others have asked {@code server} for. */
    static List<String> interestAt(NatsBroker server) {
        ServersView links = linksOf(server);
        return Stream.concat(
                        links.leafNodes(true).stream().map(LeafFigures::connection),
                        links.gateways(true).outbound().values().stream().map(GatewayFigures.Outbound::connection))
                .flatMap(link -> link.subscriptions().stream())
                .map(PeerSubscription::subject)
                .toList();
    }

    static void awaitInterest(NatsBroker server, String subject) {
        Await.until(
                "interest in " + subject + " at " + server.view().serverName(),
                () -> interestAt(server).contains(subject));
    }

    /** Sends a message from a client of one server to a client of the other; {@code subject} was not used before. */
    static void assertCrosses(String subject, NatsBroker from, NatsBroker to) {
        try (RawClient publisher = connect(from);
                RawClient subscriber = connect(to)) {
            subscriber.send("SUB " + subject + " 1\r\n").expectSilenceUntilPong();
            awaitInterest(from, subject);
            publisher.send("PUB " + subject + " 2\r\nhi\r\n");
            subscriber.expect("MSG " + subject + " 1 2\r\nhi\r\n");
        }
    }

    @Override
    public void close() {
        servers.forEach(NatsBroker::stop);
    }

    private final class Log implements ServerLog {
        @Override
        public void write(Level level, String text) {
            lines.add(text);
        }

        @Override
        public boolean isEnabled(Level level) {
            return level != Level.TRACE;
        }
    }
}
