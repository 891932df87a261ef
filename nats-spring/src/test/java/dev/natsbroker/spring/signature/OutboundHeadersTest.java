package dev.natsbroker.spring.signature;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.NUID;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.messaging.support.GenericMessage;

class OutboundHeadersTest {
    @RegisterExtension
    static final BrokerFixture NATS = new BrokerFixture();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    static Stream<Arguments> values() {
        return Stream.of(
                Arguments.of(new UUID(0, 7), List.of("00000000-0000-0000-0000-000000000007")),
                Arguments.of("acme".getBytes(UTF_8), List.of("acme")),
                Arguments.of(ChronoUnit.DAYS, List.of("DAYS")),
                Arguments.of(Instant.EPOCH, List.of("1970-01-01T00:00:00Z")),
                Arguments.of(Optional.of('a'), List.of("a")),
                Arguments.of(new int[] {1, 2}, List.of("1", "2")),
                Arguments.of(List.of("a", Duration.ZERO), List.of("a", "PT0S")));
    }

    private static Headers sent(String name, Object value) throws Exception {
        String subject = NUID.nextGlobal();
        Subscription receiver = NATS.client().subscribe(subject);
        NATS.client().flush(Wait.LIMIT);
        new NatsTemplate(NATS.connectionFactory(), new PayloadConverters())
                .publish(subject, new GenericMessage<>("tea", Map.of(name, value)));
        return new Headers(receiver.nextMessage(Wait.LIMIT).getHeaders());
    }

    @ParameterizedTest
    @MethodSource("values")
    void shouldSendAsText(Object value, List<String> texts) throws Exception {
        assertThat(sent("any", value).get("any")).isEqualTo(texts);
    }

    @Test
    void shouldWarnOfABucketsKeyInPlaceOfTheMessages() throws Exception {
        sent(NatsHeaders.KEY, "ann");

        assertThat(log.lines()).anyMatch(line -> line.contains("Set NatsHeaders.MESSAGE_KEY"));
    }

    @Test
    void shouldWarnOfEncodedBytes() throws Exception {
        assertThat(sent("digest", new byte[] {0, -1}).get("digest")).containsExactly("AP8=");
        assertThat(log.lines()).anyMatch(line -> line.contains("'digest' is sent as Base64"));
    }

    @Test
    void shouldWarnOnceOfAHeaderThatIsLeftOut() throws Exception {
        assertThat(sent("basket", new Object()).get("basket")).isNull();
        assertThat(sent("basket", URI.create("urn:köln")).get("basket")).isNull();

        assertThat(log.lines())
                .filteredOn(line -> line.contains("'basket' is not sent"))
                .hasSize(1);
    }
}
