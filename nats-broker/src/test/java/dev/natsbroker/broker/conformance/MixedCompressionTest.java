package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.ServerLinks.assertExchange;
import static dev.natsbroker.broker.conformance.ServerLinks.awaitCompression;
import static dev.natsbroker.broker.conformance.ServerLinks.start;

import dev.natsbroker.broker.conformance.ServerLinks.Kind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** S2 between our server and a nats-server, whichever connects. */
@WithNatsServer
@ParameterizedClass
@ValueSource(booleans = {true, false})
class MixedCompressionTest {
    private final boolean isOursFirst;

    MixedCompressionTest(boolean isOursFirst) {
        this.isOursFirst = isOursFirst;
    }

    @ParameterizedTest
    @CsvSource({
        "ROUTE, accept, accept, off, off",
        "ROUTE, accept, best, s2_best, s2_best",
        "ROUTE, better, accept, s2_better, s2_better",
        "ROUTE, fast, off, off, off",
        "TLS_ROUTE, fast, better, s2_fast, s2_better",
        "LEAF, off, auto, off, off",
        "LEAF, auto, off, off, off",
        "LEAF, accept, '{mode: auto, rtts: [\"60s\"]}', s2_fast, s2_uncompressed",
        "TLS_LEAF, best, accept, s2_best, s2_best",
        "WS_LEAF, fast, better, s2_fast, s2_better",
        "WSS_LEAF, best, fast, s2_best, s2_fast"
    })
    void shouldAgreeAndExchangeMessages(
            Kind kind, String accepting, String soliciting, String atFirst, String atSecond) {
        try (TestServer first = start(isOursFirst, kind.accepting("compression: " + accepting));
                TestServer second = start(!isOursFirst, kind.soliciting(first, "compression: " + soliciting))) {
            assertExchange(first, second);

            awaitCompression(first, atFirst);
            awaitCompression(second, atSecond);
        }
    }

    @Test
    void shouldUseOnlyOneKindOfCompressionOnAWebSocket() {
        try (TestServer hub = start(isOursFirst, Kind.WS_LEAF.accepting("compression: fast"));
                TestServer leaf = start(!isOursFirst, Kind.WS_LEAF.soliciting(hub, "ws_compression: true"))) {
            assertExchange(hub, leaf);

            awaitCompression(hub, isOursFirst ? "off" : "s2_fast");
        }
    }

    @Test
    void shouldNegotiateRoutesAgainAfterAReload() {
        try (TestServer first = start(isOursFirst, Kind.ROUTE.accepting(""));
                TestServer second = start(!isOursFirst, Kind.ROUTE.soliciting(first, ""))) {
            assertExchange(first, second);

            first.reload(Kind.ROUTE.accepting("compression: on"));

            awaitCompression(second, "s2_fast");
            assertExchange(first, second);
        }
    }
}
