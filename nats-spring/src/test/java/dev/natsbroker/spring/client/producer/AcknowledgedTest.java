package dev.natsbroker.spring.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.NatsMessage;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AcknowledgedTest {
    private static final SipHash KEY = new SipHash(1, 2);

    private static long tagOf(long number) {
        return Stamp.plain(number, 0, KEY).tag();
    }

    private static String proofOf(long... numbers) {
        return ",\"proof\":"
                + LongStream.of(numbers).map(AcknowledgedTest::tagOf).sum();
    }

    /** By an answer to message 7. */
    private static List<Acknowledged> acknowledgedBy(String fields) {
        Reply reply = Reply.of(new NatsMessage("inbox", null, ("{\"stream\":\"S\"," + fields + '}').getBytes(UTF_8)));
        PublishAck ack = ((PublishOutcome.Stored) reply.outcome()).ack();
        return Acknowledged.by(Stamp.plain(7, 0, KEY), ack, reply, AcknowledgedTest::tagOf);
    }

    @Test
    void shouldGiveEachMessageItsOwnSequence() {
        assertThat(acknowledgedBy("\"seq\":41,\"runs\":[7,41,2,11,5000000000,1]" + proofOf(7, 8, 11)))
                .extracting(Acknowledged::number, each -> each.ack().getSeqno())
                .containsExactly(tuple(7L, 41L), tuple(8L, 42L), tuple(11L, 5_000_000_000L));
    }

    @Test
    void shouldLookLikeASingleAcknowledgement() {
        PublishAck second = acknowledgedBy("\"domain\":\"hub\",\"seq\":41,\"runs\":[7,41,2]" + proofOf(7, 8))
                .get(1)
                .ack();

        assertThat(second.getStream()).isEqualTo("S");
        assertThat(second.getDomain()).isEqualTo("hub");
        assertThat(second.isDuplicate()).isFalse();
        assertThat(second.toString()).contains("PublishAck", "\"seq\":42").doesNotContain("runs", "proof");
    }

    @Test
    void shouldNotLetWhoeverAnswersOneMessageAcknowledgeOthers() {
        for (String proof : List.of("", proofOf(7))) {
            assertThat(acknowledgedBy("\"seq\":41,\"runs\":[7,41,3]" + proof))
                    .extracting(Acknowledged::number)
                    .containsExactly(7L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[8,41,2]", "[7,42,2]"})
    void shouldIgnoreRunsThatDoNotBeginWithTheAnsweredMessage(String runs) {
        assertThat(acknowledgedBy("\"seq\":41,\"runs\":" + runs + proofOf(7, 8)))
                .extracting(Acknowledged::number, each -> each.ack().getSeqno())
                .containsExactly(tuple(7L, 41L));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "[7,41]", "[7,41,0]", "[7,0,2]", "[7,41,1000,2000,2000,1000]", "\"many\""})
    void shouldIgnoreRunsThatNoServerSends(String runs) {
        assertThat(acknowledgedBy("\"seq\":41,\"runs\":" + runs + proofOf(7, 8)))
                .extracting(Acknowledged::number, each -> each.ack().getSeqno())
                .containsExactly(tuple(7L, 41L));
    }
}
