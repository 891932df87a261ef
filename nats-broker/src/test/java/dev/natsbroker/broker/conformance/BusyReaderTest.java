package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Messages that cannot wait keep a client behind for good. Its stored messages still get their turn. */
@Tag("full")
class BusyReaderTest extends JetStreamConformance {
    /** 24 MiB, which is more than a socket holds. */
    private static final int BEHIND = 192;

    private static final String FILLER = "x".repeat(128 << 10);

    @Override
    TestServer start(String conf) {
        return EmbeddedServer.start(conf);
    }

    @Override
    String[] conf() {
        return new String[] {"no_fast_producer_stall: true"}; // the clock stands still
    }

    @BeforeAll
    void fillStream() {
        try (JetStreamWire owner = new JetStreamWire(server)) {
            owner.stream("S", "'allow_direct':true");
            owner.consumer("S", "c", "");
            owner.publish("S.a", "stored");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"CONSUMER.MSG.NEXT.S.c | 1", "DIRECT.GET.S | {\"seq\":1,\"batch\":5}"})
    void shouldServeAClientThatCoreMessagesKeepBehind(String endpoint, String request) {
        try (JetStreamWire worker = new JetStreamWire(server)) {
            int sid = worker.listen("feed");
            for (int i = 0; i < BEHIND; i++) {
                js.post("feed", FILLER);
            }
            js.raw("PUB $JS.API." + endpoint + " feed " + request.length() + "\r\n" + request + "\r\n");

            int before = 0;
            while (before < 5 * BEHIND && !worker.next(sid).payload().equals("stored")) {
                js.post("feed", FILLER);
                js.api("STREAM.INFO.S", "");
                before++;
            }

            assertThat(before).as("core messages before the stored one").isLessThan(5 * BEHIND);
        }
    }
}
