package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** What a server publishes about the services that accounts share: the same as nats-server 2.15.1. */
class ServiceLatencyTest {
    private final TestServer server = TestServer.start(
            "accounts {",
            "  A {",
            "    users: [ { user: a, password: a } ]",
            "    exports: [ { service: all, latency: { sampling: 100%, subject: lat }, response_threshold: \"200ms\" },",
            "      { service: traced, latency: { sampling: headers, subject: lat } } ]",
            "  }",
            "  B {",
            "    users: [ { user: b, password: b } ]",
            "    imports: [ { service: { account: A, subject: all } }, { service: { account: A, subject: traced } } ]",
            "  }",
            "}");
    private final RawClient watcher = connect("a");
    private final RawClient service = connect("a");
    private final RawClient requester = connect("b");

    private RawClient connect(String name) {
        return server.connect(
                "\"user\":\"" + name + "\"", "\"pass\":\"" + name + "\"", "\"headers\":true", "\"no_responders\":true");
    }

    @BeforeEach
    void subscribe() {
        watcher.send("SUB lat 1\r\n").expectSilenceUntilPong();
        requester.send("SUB in 1\r\n").expectSilenceUntilPong();
    }

    @AfterEach
    void stop() {
        watcher.close();
        service.close();
        requester.close();
        server.close();
    }

    @Test
    void shouldMeasureAResponse() {
        // given
        service.send("SUB all 1\r\n").expectSilenceUntilPong();

        // when
        requester.send("PUB all in 0\r\n\r\n").expectSilenceUntilPong();
        server.advance(Duration.ofMillis(1));
        respond();

        // then
        JsonNode metric = metric();
        assertThat(metric.path("type").asString()).isEqualTo("io.nats.server.metric.v1.service_latency");
        assertThat(metric.path("id").asString()).hasSize(22);
        assertThat(metric.path("status").asInt()).isEqualTo(200);
        assertThat(metric.path("requestor").path("acc").asString()).isEqualTo("B");
        assertThat(metric.path("responder").path("acc").asString()).isEqualTo("A");
        assertThat(metric.path("responder").path("user").asString()).isEqualTo("a");
        assertThat(metric.path("total").asLong())
                .isPositive()
                .isGreaterThanOrEqualTo(metric.path("service").asLong());
        assertThat(metric.has("description")).isFalse();
        assertThat(metric.has("header")).isFalse();
    }

    @Test
    void shouldSayThatARequestHasNoReplySubject() {
        requester.send("PUB all 0\r\n\r\n");

        JsonNode metric = metric();
        assertThat(metric.path("status").asInt()).isEqualTo(400);
        assertThat(metric.path("description").asString()).isEqualTo("Bad Request");
    }

    @Test
    void shouldKnowTheRoundTripBeforeTheFirstPing() {
        try (RawClient late = server.open()) {
            server.advance(Duration.ofMillis(3));

            late.sendConnect("\"user\":\"b\"", "\"pass\":\"b\"").send("PUB all in 0\r\n\r\n");

            assertThat(metric().at("/requestor/rtt").asLong()).isPositive();
        }
    }

    @Test
    void shouldSayThatNobodyServes() {
        // when
        requester.send("PUB all in 0\r\n\r\n").expect("HMSG in 1 35 35\r\n");

        // then
        JsonNode metric = metric();
        assertThat(metric.path("status").asInt()).isEqualTo(503);
        assertThat(metric.path("description").asString()).isEqualTo("Service Unavailable");
        assertThat(metric.path("total").asLong()).isZero();
    }

    @Test
    void shouldSayThatThereWasNoResponseInTime() {
        // given
        service.send("SUB all 1\r\n").expectSilenceUntilPong();

        // when
        requester.send("PUB all in 0\r\n\r\n").expectSilenceUntilPong();
        server.advance(Duration.ofMillis(250));

        // then
        JsonNode metric = metric();
        assertThat(metric.path("status").asInt()).isEqualTo(504);
        assertThat(metric.path("description").asString()).isEqualTo("Service Timeout");

        // when
        respond();

        // then
        requester.expectSilenceUntilPong();
    }

    @Test
    void shouldGiveEachRequestItsOwnTime() {
        // given
        assumeTrue(server.hasManualClock());
        service.send("SUB all 1\r\n").expectSilenceUntilPong();
        String first = ask();
        server.advance(Duration.ofMillis(50));
        String second = ask();
        server.advance(Duration.ofMillis(100));
        String third = ask();
        respondTo(first);
        assertThat(metric().path("status").asInt()).isEqualTo(200);

        // when
        server.advance(Duration.ofMillis(110));

        // then
        assertThat(metric().path("status").asInt()).isEqualTo(504);

        // when
        respondTo(second);
        respondTo(third);

        // then
        assertThat(metric().path("status").asInt()).isEqualTo(200);
        watcher.expectSilenceUntilPong();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "X-B3-Sampled: 1",
                "Uber-Trace-Id: a:b:c:1",
                "Traceparent: 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
            })
    void shouldMeasureTracedRequests(String header) {
        // given
        service.send("SUB traced 1\r\n").expectSilenceUntilPong();
        requester.send("PUB traced in 0\r\n\r\n").expectSilenceUntilPong();
        respond();

        // when
        String block = "NATS/1.0\r\n" + header + "\r\n\r\n";
        requester
                .send("HPUB traced in " + block.length() + " " + block.length() + "\r\n" + block + "\r\n")
                .expect("MSG in 1 0\r\n\r\n")
                .expectSilenceUntilPong();
        respond();

        // then
        String name = header.substring(0, header.indexOf(':'));
        assertThat(metric().path("header").path(name).path(0).asString())
                .isEqualTo(header.substring(header.indexOf(':') + 2));
        watcher.expectSilenceUntilPong();
    }

    /** Headers are separated by semicolons. A request that is not measured has no names. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "X-B3-TraceId: 1f;X-B3-SpanId: 2e;X-B3-ParentSpanId: 3d;X-B3-Sampled: 1;Other: x"
                        + " | X-B3-Parentspanid X-B3-Sampled X-B3-Spanid X-B3-Traceid",
                "X-B3-TraceId: 1f;X-B3-SpanId: 2e               | X-B3-Spanid X-B3-Traceid",
                "X-B3-TraceId: 1f;X-B3-Sampled: 0;b3: 1         |",
                "b3: 1f-2e                                      | B3",
                "b3: 1f-2e-0                                    |",
                "uber-trace-id: a:b:c:1;uberctx-shop: 17;b3: 1  | Uber-Trace-Id Uberctx-Shop",
                "uber-trace-id: a:b:c:0;X-B3-Sampled: 1         |",
                "traceparent: 00-1f-2e-01;tracestate: a=b       | Traceparent Tracestate",
                "traceparent: 00-1f-2e-00;tracestate: a=b       |"
            })
    void shouldReportAllHeadersOfTheTrace(String headers, @Nullable String reported) {
        // given
        service.send("SUB traced 1\r\n").expectSilenceUntilPong();

        // when
        String block = "NATS/1.0\r\n" + headers.replace(";", "\r\n") + "\r\n\r\n";
        requester
                .send("HPUB traced in " + block.length() + " " + block.length() + "\r\n" + block + "\r\n")
                .expectSilenceUntilPong();
        respond();

        // then
        if (reported != null) {
            assertThat(metric().path("header").propertyNames()).containsExactly(reported.split(" "));
        }
        watcher.expectSilenceUntilPong();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSayThatTheRequesterHasLeft(boolean isAnswered) {
        // given
        service.send("SUB all 1\r\n").expectSilenceUntilPong();
        requester.send("PUB all in 0\r\n\r\n");
        String reply = nextReplySubject();

        // when
        requester.send("UNSUB 1\r\n").expectSilenceUntilPong();
        if (isAnswered) {
            respondTo(reply);
        } else {
            server.advance(Duration.ofMillis(250));
        }

        // then
        JsonNode metric = metric();
        assertThat(metric.path("status").asInt()).isEqualTo(408);
        assertThat(metric.path("description").asString()).isEqualTo("Request Timeout");
    }

    /** Responds to the next request that the service gets. */
    private void respond() {
        respondTo(nextReplySubject());
    }

    /** Sends a request, and returns where the service has to reply. */
    private String ask() {
        requester.send("PUB all elsewhere 0\r\n\r\n").expectSilenceUntilPong();
        return nextReplySubject();
    }

    private String nextReplySubject() {
        String[] words = service.readLine().split(" ");
        service.receive(Integer.parseInt(words[5]) + 2);
        return words[3];
    }

    private void respondTo(String subject) {
        service.send("PUB " + subject + " 0\r\n\r\n").expectSilenceUntilPong();
    }

    private JsonNode metric() {
        String[] words = watcher.readLine().split(" +");
        return new JsonMapper().readTree(watcher.receive(Integer.parseInt(words[3]) + 2));
    }
}
