package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What becomes of a request on its way into the account of a service. */
class ServiceImportsTest {
    private static RawClient connect(TestServer server, String user) {
        return server.connect("\"user\":\"" + user + "\",\"pass\":\"p\",\"headers\":true")
                .expectSilenceUntilPong();
    }

    private static JetStreamWire wire(TestServer server, String user) {
        return new JetStreamWire(
                server, "\"user\":\"" + user + "\",\"pass\":\"p\",\"headers\":true,\"no_responders\":true");
    }

    @Test
    void shouldAskEachAccountFromWhichTheSubjectIsImported() {
        String conf = """
                accounts {
                  EAST { users: [{ user: east, password: p }], exports: [{ service: "stock.*" }] }
                  WEST { users: [{ user: west, password: p }], exports: [{ service: "stock.*" }] }
                  SHOP { users: [{ user: shop, password: p }]
                    imports: [{ service: { account: EAST, subject: "stock.*" } }, { service: { account: WEST, subject: "stock.*" } }] }
                }""";
        try (TestServer server = TestServer.start(conf);
                JetStreamWire east = wire(server, "east");
                JetStreamWire west = wire(server, "west");
                JetStreamWire shop = wire(server, "shop")) {
            int atEast = east.listen("stock.*");
            int atWest = west.listen("stock.*");

            int answers = shop.request("stock.nails", "");
            east.post(east.next(atEast).reply(), "east");
            west.post(west.next(atWest).reply(), "west");

            assertThat(List.of(shop.next(answers).payload(), shop.next(answers).payload()))
                    .containsExactlyInAnyOrder("east", "west");
        }
    }

    @Test
    void shouldKeepTheSubjectOfAMessageThatCausesAMetric() {
        String conf = """
                accounts {
                  OWNER { users: [{ user: owner, password: p }]
                    exports: [{ service: orders, latency: { sampling: 100%, subject: lat } }, { stream: lat }] }
                  SHOP { users: [{ user: shop, password: p }]
                    imports: [{ service: { account: OWNER, subject: orders } }, { stream: { account: OWNER, subject: lat }, to: delete }] }
                }""";
        try (TestServer server = TestServer.start(conf);
                JetStreamWire owner = wire(server, "owner");
                JetStreamWire shop = wire(server, "shop")) {
            int orders = owner.listen("orders");
            int metrics = shop.listen("delete");

            shop.post("orders", "x");

            assertThat(shop.next(metrics).json().path("status").asInt()).isEqualTo(400);
            assertThat(owner.next(orders).payload()).isEqualTo("x");
        }
    }

    @Test
    void shouldNotMeasureAMetricThatGoesToAMeasuredService() {
        assumeFalse(TestServer.isReference(), "only this server is known to keep this order");
        String conf = """
                accounts {
                  A { users: [{ user: a, password: p }], exports: [{ service: work, latency: { sampling: 100%, subject: lat } }]
                    imports: [{ service: { account: A, subject: work }, to: lat }] }
                }""";
        try (TestServer server = TestServer.start(conf);
                JetStreamWire client = wire(server, "a")) {
            int work = client.listen("work");

            client.post("lat", "x");

            assertThat(client.next(work).json().path("status").asInt()).isEqualTo(400);
            assertThat(client.next(work).payload()).isEqualTo("x");
            client.expectNothing(work);
        }
    }

    @Test
    void shouldApplyTheMappingsOfTheService() {
        String conf = """
                accounts {
                  OWNER { users: [{ user: owner, password: p }], exports: [{ service: "old.*" }]
                    mappings: { "old.*": "new.{{wildcard(1)}}", "old.lost": [{ dest: old.lost, weight: 0 }] } }
                  SHOP { users: [{ user: shop, password: p }], imports: [{ service: { account: OWNER, subject: "old.*" }, to: "ask.*" }] }
                }""";
        try (TestServer server = TestServer.start(conf);
                JetStreamWire owner = wire(server, "owner");
                JetStreamWire shop = wire(server, "shop")) {
            int requests = owner.listen("*.*");

            assertThat(shop.ask("ask.lost", "").status()).isEqualTo("503");
            shop.request("ask.price", "");

            assertThat(owner.next(requests).subject()).isEqualTo("new.price");
        }
    }

    @Test
    void shouldNameTheReplySubjectOfAFastBatchThroughSeveralAccounts() {
        String conf = """
                accounts {
                  OWNER { users: [{ user: owner, password: p }], exports: [{ service: events }] }
                  BETWEEN { exports: [{ service: events }], imports: [{ service: { account: OWNER, subject: events } }] }
                  FEED { users: [{ user: feed, password: p }], imports: [{ service: { account: BETWEEN, subject: events } }] }
                }""";
        try (TestServer server = TestServer.start(conf);
                JetStreamWire owner = wire(server, "owner");
                RawClient feed = connect(server, "feed")) {
            int requests = owner.listen("events");

            feed.send("PUB events in.b.10.fail.1.0.$FI 0\r\n\r\nPUB events in 0\r\n\r\n");

            assertThat(owner.next(requests).headers()).contains("\"reply\":\"in.b.10.fail.1.0.$FI\"");
            assertThat(owner.next(requests).headers()).doesNotContain("\"reply\"");
        }
    }

    @Test
    void shouldNotLetAConsumerChooseTheSubjectThatAServiceSees(@TempDir Path store) {
        assumeFalse(TestServer.isReference(), "nats-server shows the stored subject");
        String conf = """
                jetstream { store_dir: '%s' }
                accounts {
                  OWNER { jetstream: enabled, users: [{ user: owner, password: p }], imports: [{ service: { account: WORK, subject: jobs } }] }
                  WORK { users: [{ user: work, password: p }], exports: [{ service: jobs }] }
                }""".formatted(store);
        try (TestServer server = TestServer.start(conf);
                JetStreamWire owner = wire(server, "owner");
                JetStreamWire worker = wire(server, "work")) {
            int jobs = worker.listen("jobs");
            owner.stream("S", "");
            owner.consumer("S", "C", "'deliver_subject':'jobs'");

            owner.publish("S.a", "x");

            JetStreamWire.Message job = worker.next(jobs);
            assertThat(job.subject()).isEqualTo("jobs");
            assertThat(job.reply()).startsWith("_R_.");
        }
    }

    @Test
    void shouldHaveNoResponderForTheRestOfTheApiInAnAccountThatImportsItsInfo(@TempDir Path store) {
        String conf = """
                jetstream { store_dir: '%s' }
                accounts {
                  OWNER { jetstream: enabled, users: [{ user: owner, password: p }], exports: [{ service: "$JS.API.>" }] }
                  WORK { users: [{ user: work, password: p }], imports: [{ service: { account: OWNER, subject: "$JS.API.INFO" } }] }
                  OTHER { users: [{ user: other, password: p }], imports: [{ service: { account: OWNER, subject: "$JS.API.STREAM.NAMES" } }] }
                }""".formatted(store);
        try (TestServer server = TestServer.start(conf);
                JetStreamWire worker = wire(server, "work");
                JetStreamWire other = wire(server, "other")) {
            assertThat(worker.ask("$JS.API.INFO", "").payload()).contains("max_streams");
            assertThat(worker.ask("$JS.API.CONSUMER.INFO.S.C", "").headers()).startsWith("NATS/1.0 503");
            assertThat(other.ask("$JS.API.CONSUMER.INFO.S.C", "").payload()).contains("10039");
        }
    }

    @Test
    void shouldKnowThePrefixOfTheDomainInAnAccountThatOnlyImports(@TempDir Path store) {
        String conf = """
                jetstream { domain: hub, store_dir: '%s' }
                accounts {
                  OWNER { jetstream: enabled, users: [{ user: owner, password: p }], exports: [{ service: "$JS.API.>", response_type: stream }] }
                  WORK { users: [{ user: work, password: p }], imports: [{ service: { account: OWNER, subject: "$JS.API.>" } }] }
                  OTHER { users: [{ user: other, password: p }] }
                }""".formatted(store);
        try (TestServer server = TestServer.start(conf);
                JetStreamWire owner = wire(server, "owner");
                JetStreamWire worker = wire(server, "work");
                JetStreamWire other = wire(server, "other")) {
            owner.stream("S", "");

            assertThat(worker.ask("$JS.hub.API.STREAM.NAMES", "").payload()).contains("[\"S\"]");
            assertThat(other.ask("$JS.hub.API.STREAM.NAMES", "").payload()).contains("10039");

            int audits = owner.listen("$JS.EVENT.ADVISORY.API");
            worker.api("STREAM.INFO.S", "");
            JsonNode client = Stream.generate(() -> owner.next(audits).json().path("client"))
                    .filter(each -> each.path("acc").asString().equals("WORK"))
                    .findFirst()
                    .orElseThrow();
            assertThat(client.propertyNames()).doesNotContain("user", "host");
        }
    }
}
