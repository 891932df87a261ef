package dev.natsbroker.broker.monitoring.meters;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The meters of the connections between servers. */
class ServerMetersTest {
    private final List<NatsBroker> brokers = new ArrayList<>();
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private NatsBroker start(String conf) {
        BrokerOptions options = ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText("listen: \"127.0.0.1:-1\"\n" + conf, BrokerOptions.defaults())
                .options();
        NatsBroker broker = NatsBroker.start(options);
        brokers.add(broker);
        return broker;
    }

    @AfterEach
    void stop() {
        brokers.forEach(NatsBroker::stop);
    }

    private double gauge(String name, String kind) {
        return registry.get("nats.broker.servers." + name)
                .tag("kind", kind)
                .gauge()
                .value();
    }

    private double count(String name, String kind, String direction) {
        return registry.get("nats.broker.servers." + name)
                .tags("kind", kind, "direction", direction)
                .functionCounter()
                .count();
    }

    private static boolean knows(NatsBroker server, String subject) {
        return Objects.requireNonNull(server.view().servers()).routes(true).stream()
                .flatMap(route -> route.connection().subscriptions().stream())
                .anyMatch(subscription -> subscription.subject().equals(subject));
    }

    @Test
    void shouldCountWhatGoesOverRoutesAlsoWhenTheyAreGone() {
        // given
        String quiet = "no_sys_acc: true\n"; // or the servers' own events would be counted, too
        NatsBroker first = start(quiet + "cluster { name: C, listen: \"127.0.0.1:-1\", pool_size: -1 }");
        NatsBroker second = start(quiet + "cluster { name: C, listen: \"127.0.0.1:-1\", pool_size: -1, routes: [ \""
                + first.clusterUri() + "\" ] }");
        new BrokerMeters(first.view()).bindTo(registry);
        Await.until("a route", () -> gauge("connections", "route") == 1);

        // when
        try (RawClient sender = RawClient.connect(first.port()).answeringPings();
                RawClient receiver = RawClient.connect(second.port()).answeringPings()) {
            sender.send("SUB answer 1\r\n").expectSilenceUntilPong();
            Await.until("the second server knows who listens", () -> knows(second, "answer"));
            receiver.send("SUB foo 1\r\nPUB answer 2\r\nhi\r\n").expectSilenceUntilPong();
            sender.expect("MSG answer 1 2\r\nhi\r\n").send("PUB foo 3\r\nabc\r\n");
            receiver.expect("MSG foo 1 3\r\nabc\r\n");
        }

        // then
        assertThat(count("messages", "route", "in")).isEqualTo(1);
        assertThat(count("message.bytes", "route", "in")).isEqualTo(2);
        assertThat(count("messages", "route", "out")).isEqualTo(1);
        assertThat(count("message.bytes", "route", "out")).isEqualTo(3);
        assertThat(gauge("pending.bytes", "route")).isZero();
        assertThat(gauge("connections", "leafnode")).isZero();

        // when
        second.stop();
        Await.until("the end of the route", () -> gauge("connections", "route") == 0);

        // then
        assertThat(count("messages", "route", "out")).isEqualTo(1);
        assertThat(registry.get("nats.broker.servers.stale").functionCounter().count())
                .isZero();
        assertThat(registry.get("nats.broker.servers.slow").functionCounter().count())
                .isZero();
    }

    @Test
    void shouldCountLeafNodes() {
        NatsBroker hub = start("leafnodes { listen: \"127.0.0.1:-1\" }");
        start("leafnodes { remotes: [ { url: \"" + hub.leafNodeUri() + "\" } ] }");

        new BrokerMeters(hub.view()).bindTo(registry);

        Await.until("a leaf node", () -> gauge("connections", "leafnode") == 1);
    }

    @Test
    @Tag("full")
    void shouldCountGatewaysOfBothDirections() {
        NatsBroker east = start("gateway { name: east, listen: \"127.0.0.1:-1\" }");
        start("gateway { name: west, listen: \"127.0.0.1:-1\", gateways: [ { name: east, url: \"" + east.gatewayUri()
                + "\" } ] }");

        new BrokerMeters(east.view()).bindTo(registry);

        Await.until("a connection each way", () -> gauge("connections", "gateway") == 2);
    }

    @Test
    void shouldTellWhenCertificatesExpire() {
        NatsBroker broker = start("tls { cert_file: '%s', key_file: '%s' }"
                .formatted(TlsFiles.path("server-ec.pem"), TlsFiles.path("server-ec-key.pem")));

        new BrokerMeters(broker.view()).bindTo(registry);

        String name = "nats.broker.certificate.expiry.seconds";
        assertThat(registry.get(name).tag("port", "client").gauge().value()).isPositive();
        assertThat(registry.get(name).tag("port", "mqtt").gauge().value()).isNaN();
    }
}
