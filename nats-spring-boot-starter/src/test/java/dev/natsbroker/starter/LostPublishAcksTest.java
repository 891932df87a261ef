package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsFault;
import dev.natsbroker.test.NatsFaults;
import io.nats.client.api.PublishAck;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

/** The fault counts messages, although a burst shares its acknowledgements, and the template makes up for each loss. */
@EmbeddedOnly
@SpringBootTest(
        properties = {
            "spring.main.banner-mode=off",
            "nats.jetstream.streams.FIRST.subjects=FIRST",
            "nats.jetstream.streams.LATER.subjects=LATER"
        })
@EmbeddedNats
@Tag("full")
class LostPublishAcksTest {
    private static final int BURST = 2_000;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Autowired
    JetStreamOperations jetStream;

    @ParameterizedTest
    @CsvSource({"FIRST, 0, 1", "LATER, 1, 700"})
    void shouldStoreEachMessageOfABurstOnce(String stream, int earlier, int losses, NatsFaults faults) {
        // given
        IntStream.range(0, earlier).forEach(number -> jetStream.publish(stream, "earlier"));
        NatsFault fault = faults.losePublishAcks(stream, losses);

        // when
        List<CompletableFuture<PublishAck>> sent = IntStream.range(0, BURST)
                .mapToObj(number -> jetStream.publishAsync(stream, "x"))
                .toList();

        // then
        assertThat(sent.stream().mapToLong(ack -> ack.join().getSeqno()).toArray())
                .isEqualTo(LongStream.rangeClosed(earlier + 1, earlier + BURST).toArray());
        assertThat(sent).noneMatch(ack -> ack.join().isDuplicate());
        assertThat(fault.hits()).isEqualTo(losses);
        assertThat(jetStream.publish(stream, "last").getSeqno()).isEqualTo(earlier + BURST + 1);
    }
}
