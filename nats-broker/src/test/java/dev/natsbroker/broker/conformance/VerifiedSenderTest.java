package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a server names the sender in an account with {@code verified_sender}. */
class VerifiedSenderTest {
    private static final String FORGED = "Nats-Request-Info: {\"acc\":\"FORGED\"}";
    private static final String OF_A = "Nats-Request-Info: {\"acc\":\"A\",\"user\":\"a\"}\r\n";
    private static final String CONF = """
            max_payload: 1KB
            cluster { name: C1, listen: "127.0.0.1:-1" }
            leafnodes { listen: "127.0.0.1:-1" }
            accounts {
              A {
                verified_sender: ["%s"]
                users: [{user: a, password: p}, {user: reader, password: p}]
                mappings { old: orders.mapped }
                exports: [{service: orders.service}]
                imports: [{stream: {account: B, subject: orders.news}, allow_trace: true}, {service: {account: B, subject: help}}]
              }
              B {
                users: [{user: b, password: p}]
                exports: [{stream: orders.news}, {service: help}]
                imports: [{service: {account: A, subject: orders.service}}]
              }
            }
            """;

    @AutoClose
    private final TestServer server = EmbeddedServer.start(CONF.formatted("orders.>"));

    @AutoClose
    private final TraceClient reader = new TraceClient(server, "reader", "orders.>", "other");

    @AutoClose
    private final TraceClient client = new TraceClient(server, "a");

    @ParameterizedTest
    @ValueSource(
            strings = {
                FORGED,
                "nats-request-INFO: FORGED",
                "nats-dead-letter-Sender: FORGED",
                " Nats-Request-Info\t: FORGED",
                "X: y\n" + FORGED,
                "X: y\r" + FORGED,
                "\r\n" + FORGED
            })
    void shouldReplaceAClaimInAnySpelling(String claim) {
        client.publish("orders.new", claim, "Kept: 1", claim);

        assertThat(reader.next()).doesNotContain("FORGED").contains("NATS/1.0\r\nKept: 1\r\n" + OF_A);
    }

    @Test
    void shouldGoByTheMappedSubjectOfAClientWithoutHeaders() {
        try (RawClient plain = server.connect("\"user\":\"a\",\"pass\":\"p\"")) {
            plain.send("PUB old 1\r\nx\r\n");

            assertThat(reader.next()).contains(OF_A);
        }
    }

    @Test
    void shouldOnlyRemoveAClaimOnOtherSubjectsUntilAReloadAddsThem() {
        client.publish("other", FORGED);
        assertThat(reader.next()).doesNotContain("Request-Info");

        server.reload(CONF.formatted("other"));
        client.publish("other", FORGED);

        assertThat(reader.next()).doesNotContain("FORGED").contains(OF_A);
    }

    @Test
    void shouldNameALeafNodeInsteadOfWhomItNames() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"a\",\"pass\":\"p\"")) {
            leaf.send("HMSG orders.new" + TraceClient.body(FORGED));

            assertThat(reader.next()).doesNotContain("FORGED").contains("\"user\":\"a\",\"kind\":\"Leafnode\"}");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTrustOnlyARouteThatVerifiesSenders(boolean verifies) {
        try (RoutePeer peer = RoutePeer.join(server, "B", ",\"verifies_senders\":" + verifies)) {
            peer.send("HMSG A orders.new" + TraceClient.body(OF_A.strip()));

            assertThat(reader.next().contains(OF_A)).isEqualTo(verifies);
            assertThat(peer.info().path("verifies_senders").asBoolean()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders.news", "orders.service"})
    void shouldRemoveTheClaimOfAnotherAccount(String subject) {
        try (TraceClient other = new TraceClient(server, "b")) {
            other.publish(subject, FORGED, "nats-request-info: FORGED");
            other.publish(subject, FORGED, TraceClient.TRACED);

            assertThat(reader.next() + reader.next()).doesNotContain("FORGED");
        }
    }

    @Test
    void shouldRemoveAClaimFromTheResponseOfAnotherAccount() {
        try (JetStreamWire service = new JetStreamWire(server, "\"headers\":true", "\"user\":\"b\",\"pass\":\"p\"");
                RawClient requester = server.connect("\"headers\":true", "\"user\":\"a\",\"pass\":\"p\"")) {
            int requests = service.listen("help");

            requester.send("SUB orders.new 1\r\nPUB help orders.new 0\r\n\r\n");

            service.post(service.next(requests).reply(), "!", FORGED);

            assertThat(requester.readUntil("!")).doesNotContain("Request-Info");
        }
    }

    @Test
    void shouldCountTheHeaderAgainstMaxPayloadInACluster() {
        try (RawClient plain = server.connect("\"user\":\"a\",\"pass\":\"p\"")) {
            plain.send("PUB orders.new 1000\r\n" + "x".repeat(1000) + "\r\n");

            assertThat(plain.readUntilClosed()).contains("Maximum Payload Violation");
        }
    }

    @Test
    void shouldNameNobodyInAFullMessageOfALeafNodeInACluster() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"a\",\"pass\":\"p\"");
                RawClient plain = server.connect("\"user\":\"a\",\"pass\":\"p\",\"headers\":true")) {
            plain.send("SUB orders.new 1\r\n").expectSilenceUntilPong();

            leaf.send("LMSG orders.new 1000\r\n" + "x".repeat(1000) + "\r\n");

            plain.expect("MSG orders.new 1 1000\r\n");
        }
    }

    @Test
    void shouldAddTheHeaderBeyondMaxPayloadWithoutACluster() {
        try (TestServer single = EmbeddedServer.start(CONF.formatted("orders.>").replaceFirst("cluster .*", ""));
                RawClient plain = single.connect("\"user\":\"a\",\"pass\":\"p\",\"headers\":true")) {
            plain.send("SUB orders.new 1\r\nPUB orders.new 1000\r\n" + "x".repeat(1000) + "\r\n");

            assertThat(plain.readUntil("x".repeat(1000))).contains(OF_A.strip());
        }
    }

    @Test
    void shouldRejectAnInvalidFilterAndTheSystemAccount() {
        assertThatThrownBy(() -> server.reload(CONF.formatted("a..b")))
                .hasMessageContaining("invalid subject \"a..b\"");
        assertThatThrownBy(() -> EmbeddedServer.start("system_account: S\naccounts { S { verified_sender: a } }"))
                .hasMessageContaining("not supported in the system account");
    }
}
