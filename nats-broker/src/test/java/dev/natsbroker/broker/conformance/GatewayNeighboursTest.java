package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** A server joins a cluster that is part of a super-cluster already. */
class GatewayNeighboursTest {
    @AutoClose
    private final TestServer server = TestServer.start(
            "server_name: A",
            "cluster { name: GA, listen: \"127.0.0.1:-1\" }",
            "gateway { name: GA, listen: \"127.0.0.1:-1\" }");

    @AutoClose
    private final GatewayPeer abroad = GatewayPeer.join(server, "GB");

    private RoutePeer introduceNeighbour() {
        String said = ("{'name':'NB','server_id':'NB','server_name':'B','cluster':'GA','proto':3,"
                        + "'host':'127.0.0.1','port':0,'gateway_url':'127.0.0.1:0'}\r\n")
                .replace('\'', '"');
        return RoutePeer.open(server).send("CONNECT " + said + "INFO " + said);
    }

    private static JsonNode awaitInfo(Supplier<List<String>> lines) {
        List<String> infos = new ArrayList<>();
        Await.until(
                "an INFO",
                () -> infos.addAll(lines.get().stream()
                        .filter(line -> line.startsWith("INFO "))
                        .toList()));
        return RawClient.parseInfo(infos.get(0).strip() + " ");
    }

    @Test
    void shouldTellItOfTheOtherClusters() {
        try (RoutePeer neighbour = introduceNeighbour()) {
            JsonNode news = awaitInfo(neighbour::linesUntilPong);

            assertThat(news.path("gateway").asString()).isEqualTo("GB");
            assertThat(news.path("gateway_urls")).hasSize(1);
        }
    }

    @Test
    void shouldTellTheOtherClustersWhenItComesAndGoes() {
        String own = "127.0.0.1:" + server.gatewayPort();
        abroad.wanted();

        try (RoutePeer neighbour = introduceNeighbour()) {
            neighbour.sync();
            assertThat(awaitInfo(abroad::wanted).path("gateway_urls"))
                    .extracting(JsonNode::asString)
                    .containsExactlyInAnyOrder(own, "127.0.0.1:0");
        }

        assertThat(awaitInfo(abroad::wanted).path("gateway_urls"))
                .extracting(JsonNode::asString)
                .containsExactly(own);
    }
}
