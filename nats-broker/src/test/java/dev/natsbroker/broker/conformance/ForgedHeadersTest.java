package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Headers that servers write and services trust cannot be set by a client or a leaf node. */
class ForgedHeadersTest {
    private static final String FORGED = "Nats-Request-Info: {\"acc\":\"FORGED\"}";

    @AutoClose
    private final TestServer server = TestServer.start("""
            max_payload: 1KB
            leafnodes { listen: "127.0.0.1:-1" }
            accounts {
              A {
                users: [
                  {user: a, password: p}
                  {user: responder, password: p, permissions: {publish: own, allow_responses: true}}
                ]
                imports: [{service: {account: B, subject: help}}, {service: {account: B, subject: shared}, share: true}]
              }
              B { users: [{user: b, password: p}], exports: [{service: help}, {service: shared}] }
            }
            """);

    @AutoClose
    private final TraceClient service = new TraceClient(server, "b", "help", "shared", "reports");

    @AutoClose
    private final TraceClient client = new TraceClient(server, "a");

    private LeafPeer leafNode() {
        return LeafPeer.join(server, "L", ",\"user\":\"a\",\"pass\":\"p\",\"protocol\":3");
    }

    @ParameterizedTest
    @ValueSource(strings = {FORGED, "X: Nats-Request-Info", "Nats-Request-Info-X: y", "X-Nats-Request-Info: y"})
    void shouldReplaceEveryRequestInfoOfAClient(String before) {
        client.publish("help", before, FORGED, FORGED);

        assertThat(service.next()).doesNotContain("FORGED").contains("\r\nNats-Request-Info: {\"acc\":\"A\"");
    }

    /** Client libraries end a header line at LF, with or without CR. */
    @Test
    void shouldReplaceARequestInfoBehindALineFeed() {
        assumeFalse(TestServer.isReference(), "nats-server passes it on");

        client.publish("help", "X: y\n" + FORGED);

        assertThat(service.next()).doesNotContain("FORGED").contains("\r\nNats-Request-Info: {\"acc\":\"A\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"help", "shared"})
    void shouldReplaceTheRequestInfoOfALeafNode(String subject) {
        try (LeafPeer leaf = leafNode()) {
            leaf.send("HMSG " + subject + TraceClient.body(FORGED, FORGED)).sync();

            assertThat(service.next()).doesNotContain("FORGED").contains("\"acc\":\"A\"");
        }
    }

    @Test
    void shouldNotReportATraceInTheAccountThatALeafNodeNames() {
        try (LeafPeer leaf = leafNode()) {
            leaf.send("HMSG x" + TraceClient.body(TraceClient.TRACED, "Nats-Trace-Origin-Account: B"))
                    .sync();

            service.publish("y", "Nats-Trace-Dest: nowhere");
            client.publish("help", "Marker: done");
            assertThat(service.next()).contains("Marker: done");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"$NRG.V.x", "_GR_.abcdef.ghijkl.x"})
    void shouldNotReportATraceToAReservedSubject(String subject) {
        assertThat(client.publish("x", "Nats-Trace-Dest: " + subject))
                .containsExactly("-ERR 'Permissions Violation for Publish to \"" + subject + "\"'");
    }

    @ParameterizedTest
    @ValueSource(strings = {"reports", "$NRG.trace", "_GR_.trace"})
    void shouldNeedThePermissionForTheDestinationOfTheAccount(String destination) {
        try (TestServer sampling = TestServer.start("""
                        accounts { A { trace_dest: "%s", users: [
                          {user: a, password: p}
                          {user: limited, password: p, permissions: {publish: {deny: reports}}}
                        ] } }""".formatted(destination));
                TraceClient subscriber = new TraceClient(sampling, "a", "x");
                TraceClient limited = new TraceClient(sampling, "limited")) {
            assertThat(limited.publish("x", "traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"))
                    .containsExactly("-ERR 'Permissions Violation for Publish to \"" + destination + "\"'");

            limited.publish("x", "Marker: done");
            assertThat(subscriber.next()).contains("Marker: done");
        }
    }

    @Test
    void shouldNotTraceAMessageThatNamesAnOriginAccount() {
        String origin = "Nats-Trace-Origin-Account: B";
        try (TraceClient subscriber = new TraceClient(server, "a", "x", "reports");
                LeafPeer leaf = leafNode()) {
            client.publish("x", TraceClient.TRACED, TraceClient.ONLY, origin, "From: nobody");
            client.publish("x", TraceClient.TRACED, origin, "From: client");
            leaf.send("HMSG x" + TraceClient.body(TraceClient.TRACED, origin, "From: leaf"))
                    .sync();
            client.publish("marker", TraceClient.TRACED);

            assertThat(subscriber.next()).contains("From: client", origin, TraceClient.DISABLED);
            assertThat(subscriber.next()).contains("From: leaf", origin, TraceClient.DISABLED);
            assertThat(subscriber.next()).contains("\"subj\":\"marker\"");
        }
    }

    @Test
    void shouldNotReportATraceByThePermissionToRespond() {
        try (TraceClient responder = new TraceClient(server, "responder", "ask")) {
            client.send("PUB ask inbox 0\r\n\r\n");
            responder.next();

            assertThat(responder.publish("own", "Nats-Trace-Dest: inbox"))
                    .containsExactly("-ERR 'Permissions Violation for Publish to \"inbox\"'");
        }
    }

    @Test
    void shouldNotTakeTraceHeadersFromThePayloadOfATooLargeMessage() {
        try (TraceClient reports = new TraceClient(server, "a", "reports");
                RawClient sender = server.connect("\"user\":\"a\",\"pass\":\"p\",\"headers\":true")) {
            sender.send("HPUB x 12 2000\r\nNATS/1.0\r\n\r\nX: y\r\n" + TraceClient.TRACED + "\r\n\r\n");
            assertThat(sender.readUntilClosed()).contains("Maximum Payload Violation");

            client.publish("marker", TraceClient.TRACED);

            assertThat(reports.next()).contains("\"subj\":\"marker\"");
        }
    }
}
