package dev.natsbroker.spring.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.nats.client.api.PublishAck;
import io.nats.client.impl.NatsMessage;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AcknowledgedTest {
    private final ReplyTags tags = ReplyTags.random();

    private String proofOf(long... numbers) {
        return ",\"proof\":" + LongStream.of(numbers).map(tags.copy()::of).sum();
    }

    private static RunAck ack(String fields) throws Exception {
        return new RunAck(new NatsMessage("inbox", null, ("{\"stream\":\"S\"," + fields + '}').getBytes(UTF_8)));
    }

    @Test
    void shouldGiveEachMessageItsOwnSequence() throws Exception {
        List<Acknowledged> all =
                Acknowledged.by(7, ack("\"seq\":41,\"runs\":[7,41,2,11,5000000000,1]" + proofOf(7, 8, 11)), tags);

        assertThat(all)
                .extracting(Acknowledged::number, each -> each.ack().getSeqno())
                .containsExactly(tuple(7L, 41L), tuple(8L, 42L), tuple(11L, 5_000_000_000L));
    }

    @Test
    void shouldLookLikeASingleAcknowledgement() throws Exception {
        PublishAck second = Acknowledged.by(
                        7, ack("\"domain\":\"hub\",\"seq\":41,\"runs\":[7,41,2]" + proofOf(7, 8)), tags)
                .get(1)
                .ack();

        assertThat(second.getStream()).isEqualTo("S");
        assertThat(second.getDomain()).isEqualTo("hub");
        assertThat(second.isDuplicate()).isFalse();
        assertThat(second.toString()).contains("PublishAck", "\"seq\":42").doesNotContain("runs", "proof");
    }

    @Test
    void shouldNotLetWhoeverAnswersOneMessageAcknowledgeOthers() throws Exception {
        for (String proof : List.of("", proofOf(7))) {
            assertThat(Acknowledged.by(7, ack("\"seq\":41,\"runs\":[7,41,3]" + proof), tags))
                    .extracting(Acknowledged::number)
                    .containsExactly(7L);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"[8,41,2]", "[7,42,2]"})
    void shouldIgnoreRunsThatDoNotBeginWithTheAnsweredMessage(String runs) throws Exception {
        assertThat(Acknowledged.by(7, ack("\"seq\":41,\"runs\":" + runs + proofOf(7, 8)), tags))
                .extracting(Acknowledged::number, each -> each.ack().getSeqno())
                .containsExactly(tuple(7L, 41L));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "[7,41]", "[7,41,0]", "[7,0,2]", "[7,41,1000,2000,2000,1000]", "\"many\""})
    void shouldIgnoreRunsThatNoServerSends(String runs) throws Exception {
        assertThat(Acknowledged.by(7, ack("\"seq\":41,\"runs\":" + runs + proofOf(7, 8)), tags))
                .extracting(Acknowledged::number, each -> each.ack().getSeqno())
                .containsExactly(tuple(7L, 41L));
    }
}
