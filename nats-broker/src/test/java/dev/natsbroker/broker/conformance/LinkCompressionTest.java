package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.ServerLinks.assertExchange;
import static dev.natsbroker.broker.conformance.ServerLinks.awaitCompression;
import static dev.natsbroker.broker.conformance.ServerLinks.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.conformance.ServerLinks.Kind;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.s2.S2Encoder;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** S2 between two of our servers. */
class LinkCompressionTest {
    private static final String FAST = "compression: s2_fast";

    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void shouldCompressEachDirectionAtItsOwnLevel(Kind kind) {
        try (TestServer first = start(true, kind.accepting(FAST));
                TestServer second = start(true, kind.soliciting(first, "compression: best"))) {
            assertExchange(first, second);

            awaitCompression(first, "s2_fast");
            awaitCompression(second, "s2_best");
        }
    }

    @ParameterizedTest
    @CsvSource({"ROUTE, off", "LEAF, s2_uncompressed"})
    void shouldHaveTheDefaultsOfNatsServer(Kind kind, String level) {
        try (TestServer first = EmbeddedServer.start(kind.accepting(""));
                TestServer second = EmbeddedServer.start(kind.soliciting(first, ""))) {
            awaitCompression(first, level);
            awaitCompression(second, level);
        }
    }

    @Test
    @Tag("full")
    void shouldSendFewerBytesAtEachLevel() throws IOException {
        long before = Long.MAX_VALUE;
        for (String mode : List.of("off", "s2_fast", "s2_better", "s2_best")) {
            try (TestServer hub = start(true, Kind.LEAF.accepting("compression: accept"));
                    LoopbackProxy line = new LoopbackProxy(hub.leafNodePort());
                    TestServer leaf = start(true, Kind.LEAF.soliciting(hub, line.conf() + ", compression: " + mode))) {
                assertExchange(hub, leaf);

                assertThat(line.bytes()).as(mode).isLessThan(before / 100 * 98);
                before = line.bytes();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ROUTE", "LEAF"})
    @Tag("full")
    void shouldChangeTheLevelWithoutReconnecting(Kind kind) {
        try (TestServer first = start(true, kind.accepting(FAST));
                TestServer second = start(true, kind.soliciting(first, FAST))) {
            assertExchange(first, second);
            long id = ServerLinks.connectionsOf(first).get(0).id();

            first.reload(kind.accepting("compression: better"));
            second.reload(kind.soliciting(first, "compression { mode: auto, rtts: ['0s', '0s', '0s', '1s'] }"));

            awaitCompression(first, "s2_better");
            awaitCompression(second, "s2_best");
            assertExchange(first, second);
            assertThat(ServerLinks.connectionsOf(first))
                    .extracting(PeerFigures::id)
                    .contains(id);
        }
    }

    @Test
    @Tag("full")
    void shouldNegotiateAgainWhenAReloadTurnsItOffOrOn() {
        try (TestServer hub = start(true, Kind.LEAF.accepting(FAST));
                TestServer leaf = start(true, Kind.LEAF.soliciting(hub, FAST))) {
            for (String mode : List.of("s2_fast", "off", "s2_fast")) {
                hub.reload(Kind.LEAF.accepting("compression: " + mode));

                awaitCompression(leaf, mode);
                assertExchange(hub, leaf);
            }
        }
    }

    @Test
    void shouldCloseASlowConsumer() throws IOException {
        byte[] noise = new byte[500_000];
        new Random(1).nextBytes(noise);
        try (TestServer hub = EmbeddedServer.start(Kind.LEAF.accepting(FAST) + "write_deadline: 1s");
                LoopbackProxy line = new LoopbackProxy(hub.leafNodePort());
                TestServer leaf = EmbeddedServer.start(Kind.LEAF.soliciting(hub, line.conf()));
                RawClient publisher = hub.connect().answeringPings();
                RawClient subscriber = leaf.connect()) {
            String subject = ServerLinks.subscribe(subscriber, publisher);

            line.stopReading();

            Await.until("a slow consumer", () -> {
                publisher
                        .send("PUB " + subject + " 500000\r\n")
                        .send(noise)
                        .send("\r\n")
                        .expectSilenceUntilPong();
                hub.advance(Duration.ofMillis(100));
                return ServerLinks.of(hub).slowPeers() == 1;
            });
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "wrong checksum, 010500000000000043",
        "reserved type, 02000000",
        "16 MiB chunk, 00ffffff",
        "4 GiB block, 0009000000000000ffffffff0f",
        "copy before the start, 0007000000000000040109",
        "1 MiB chunk before CONNECT, 01000010",
        "1 MiB block before CONNECT, 0007000000000000808040"
    })
    void shouldCloseTheLinkForABadChunk(String what, String chunk) {
        try (TestServer hub = EmbeddedServer.start(Kind.LEAF.accepting(""));
                RawClient leaf = RawClient.open(hub.leafNodePort())) {
            leaf.send("INFO {\"compression\":\"s2_fast\"}\r\n");
            assertThat(leaf.receive(10)).isEqualTo(S2Encoder.identifier());

            leaf.send(S2Encoder.identifier()).send(HexFormat.of().parseHex(chunk));

            assertThat(leaf.readUntilClosed()).as(what).doesNotContain("-ERR");
        }
    }

    @Test
    void shouldRejectAnUnknownMode() {
        try (TestServer hub = TestServer.start(Kind.LEAF.accepting(""));
                RawClient leaf = RawClient.open(hub.leafNodePort())) {
            leaf.send("INFO {\"compression\":\"zstd\"}\r\n");

            assertThat(leaf.readUntilClosed()).isEqualTo("-ERR 'unsupported route compression mode \"zstd\"'\r\n");
        }
    }
}
