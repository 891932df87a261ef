package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.conformance.LoopTurns;
import dev.natsbroker.broker.conformance.RawClient;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The measurement of a service whose responder is connected to another server than its requester. */
class LatencyAcrossServersTest {
    private static final String ACCOUNTS = """
            accounts {
              A { users: [{user: a, password: p}], exports: [{service: svc, latency: {sampling: 100, subject: lat}}] }
              B { users: [{user: b, password: p}], imports: [{service: {account: A, subject: svc}}] }
            }
            """;

    @AutoClose
    private final LinkedServers servers = new LinkedServers();

    private static RawClient connect(NatsBroker server, String user) {
        return LinkedServers.connect(server, "\"user\":\"" + user + "\",\"pass\":\"p\"");
    }

    @Test
    void shouldHaveTheHalfOfTheRespondersServer() {
        String conf = ACCOUNTS + "cluster { name: C, listen: \"127.0.0.1:-1\", routes: [%s] }";
        NatsBroker near = servers.start("near", conf.formatted(""));
        NatsBroker far = servers.start("far", conf.formatted("\"" + near.clusterUri() + "\""));

        JsonNode metric = measure(near, far, Duration.ZERO, () -> {
            awaitInterest(near, "svc");
            awaitInterest(far, "$SYS.LATENCY.M2.");
        });

        assertThat(metric.at("/responder/server").asString()).isEqualTo("far");
        assertThat(metric.at("/responder/cluster").asString()).isEqualTo("C");
        assertThat(metric.path("service").asLong()).isEqualTo(7_000_000);
        assertThat(metric.path("total").asLong()).isEqualTo(7_000_000);
    }

    @Test
    void shouldMeasureAloneIfNoHalfComes() {
        NatsBroker hub = servers.start("hub", ACCOUNTS + "leafnodes { listen: \"127.0.0.1:-1\" }");
        int port = Objects.requireNonNull(hub.leafNodeUri()).getPort();
        NatsBroker leaf = servers.start(
                "leaf", ACCOUNTS + "leafnodes { remotes: [{url: \"nats://a:p@127.0.0.1:" + port + "\", account: A}] }");

        JsonNode metric = measure(hub, leaf, Duration.ofSeconds(1), () -> LinkedServers.awaitInterest(hub, "svc"));

        assertThat(metric.has("responder")).isFalse();
        assertThat(metric.path("service").asLong()).isEqualTo(7_000_000);
    }

    /** The metric of a request that the service takes 7 ms for; {@code wait} passes after the response. */
    private JsonNode measure(NatsBroker near, NatsBroker far, Duration wait, Runnable awaitService) {
        try (RawClient requester = connect(near, "b");
                RawClient watcher = connect(near, "a");
                RawClient service = connect(far, "a")) {
            watcher.send("SUB lat 1\r\n").expectSilenceUntilPong();
            service.send("SUB svc 1\r\n").expectSilenceUntilPong();
            awaitService.run();
            requester.send("SUB in 1\r\nPUB svc in 0\r\n\r\n");
            String reply = service.readLine().split(" ", -1)[3];
            LoopTurns.await(far);
            servers.advance(Duration.ofMillis(7));
            service.send("PUB " + reply + " 2\r\nok\r\n");
            requester.expect("MSG in 1 2\r\nok\r\n");
            servers.advance(wait);

            assertThat(watcher.readLine()).startsWith("MSG lat ");
            JsonNode metric = new JsonMapper().readTree(watcher.readLine());
            assertThat(metric.path("status").asInt()).isEqualTo(200);
            return metric;
        }
    }

    private static void awaitInterest(NatsBroker server, String start) {
        Await.until(
                "interest in " + start,
                () -> TestCluster.routes(server).stream()
                        .flatMap(route -> route.connection().subscriptions().stream())
                        .anyMatch(subscription -> subscription.subject().startsWith(start)));
    }
}
