package dev.natsbroker.spring.cloud.stream.headers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.listener.method.InboundMessage;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.math.BigDecimal;
import java.net.URI;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.messaging.MessageHeaders;
import org.springframework.util.MimeTypeUtils;

class HeaderMapperTest {
    private final HeaderMapper mapper = new HeaderMapper();

    private Headers sent(Map<String, Object> headers) {
        return mapper.toNats(new MessageHeaders(headers));
    }

    private Map<String, Object> received(Headers headers) {
        NatsMessage message =
                NatsMessage.builder().subject("s").headers(headers).build();
        return mapper.toSpring(new InboundMessage(message, null).getHeaders());
    }

    @Test
    void shouldNotNameTheClassOfAFunctionsInputForItsResult() {
        Map<String, Object> copied = received(new Headers().put("Payload-Class", "Paid"));

        assertThat(sent(copied).get("Payload-Class")).isNull();
        assertThat(sent(Map.of("Payload-Class", "Refunded")).get("Payload-Class"))
                .containsExactly("Refunded");
    }

    @Test
    void shouldBringBackWhatItHasSent() {
        // given
        UUID id = UUID.randomUUID();
        Map<String, Object> headers = Map.of(
                "text",
                "plain",
                "integer",
                42,
                "long",
                1L << 40,
                "decimal",
                new BigDecimal("1.50"),
                "flag",
                true,
                "uuid",
                id,
                "umlaut",
                "größer\nals 50 %",
                "texts",
                List.of("a", "b"),
                "mixed",
                List.of("a+b", "ü"),
                "numbers",
                List.of(1, 2));

        // when
        Map<String, Object> back = received(sent(headers));

        // then
        assertThat(back).containsAllEntriesOf(headers);
    }

    @Test
    void shouldEncodeTheAttributesOfACloudEvent() {
        // when
        Headers headers = sent(Map.of(
                "ce-source", URI.create("/shop"),
                "ce-time", OffsetDateTime.parse("2026-01-01T10:00+01:00"),
                "ce-subject", "1 + 1 €"));

        // then
        assertThat(headers.getFirst("ce-source")).isEqualTo("/shop");
        assertThat(headers.getFirst("ce-time")).isEqualTo("2026-01-01T10:00:00+01:00");
        assertThat(headers.getFirst("ce-subject")).isEqualTo("1%20+%201%20%E2%82%AC");
        assertThat(headers.keySet()).containsExactlyInAnyOrder("ce-source", "ce-time", "ce-subject");
        assertThat(received(headers)).containsEntry("ce-subject", "1 + 1 €");
    }

    @Test
    void shouldReadAStoredAttributeThatHasAType() {
        Headers stored = new Headers().put("ce-subject", "1%20%2B%201").put(HeaderMapper.TYPES, "text ce-subject");

        assertThat(received(stored)).containsEntry("ce-subject", "1 + 1");
    }

    @Test
    void shouldDropTheClassThatAContentTypeNames() {
        Headers headers = new Headers()
                .put("Content-Type", "application/json;type=java.io.File;charset=UTF-8")
                .put("ce-datacontenttype", "application/json;%20TYPE=java.io.File");

        assertThat(received(headers))
                .containsEntry(MessageHeaders.CONTENT_TYPE, "application/json;charset=UTF-8")
                .containsEntry("ce-datacontenttype", "application/json");
    }

    @Test
    void shouldBringBackBytes() {
        assertThat(received(sent(Map.of("key", new byte[] {0, -1})))).containsEntry("key", new byte[] {0, -1});
    }

    @Test
    void shouldSendTextThatAnyClientReads() {
        // when
        Headers headers = sent(Map.of("count", 42, MessageHeaders.CONTENT_TYPE, MimeTypeUtils.APPLICATION_JSON));

        // then
        assertThat(headers.get("count")).containsExactly("42");
        assertThat(headers.get("Content-Type")).containsExactly("application/json");
        assertThat(headers.get(HeaderMapper.TYPES)).containsExactly("integer count");
    }

    @Test
    void shouldSendEnumsAndTimesAsText() {
        Headers headers = sent(Map.of("unit", TimeUnit.DAYS, "due", Instant.EPOCH));

        assertThat(headers.get("unit")).containsExactly("DAYS");
        assertThat(headers.get("due")).containsExactly("1970-01-01T00:00:00Z");
    }

    @Test
    void shouldKeepHereWhatIsOfUseOnlyHere() {
        // given
        Map<String, Object> headers = new HashMap<>();
        headers.put("nats_subject", "orders");
        headers.put("scst_partition", 1);
        headers.put("deliveryAttempt", 1);
        headers.put("replyChannel", "channel");
        headers.put("object", new Object());
        headers.put("empty", List.of());

        // then
        assertThat(sent(headers).keySet()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Nats-Msg-Id",
                "Nats-Expected-Last-Sequence",
                "Nats-TTL",
                "errorChannel",
                "scst_targetDestination",
                "SCST_partitionOverride",
                "spring.cloud.stream.sendto.destination",
                "Spring.Cloud.Function.Definition",
                "Target-Protocol",
                "routingSlip",
                "json__TypeId__",
                "nats_replyTo",
                "id",
                "timestamp",
                "content-type"
            })
    void shouldNotTakeOverWhatWasMeantForSomebodyElse(String name) {
        assertThat(received(new Headers().put(name, "1"))).doesNotContainKey(name);
    }

    @Test
    void shouldNotLetTheSenderChangeWhatDescribesTheMessage() {
        NatsMessage message = NatsMessage.builder()
                .subject("users.%61dmin")
                .headers(new Headers().put(HeaderMapper.TYPES, "text nats_subject", "text nats_message"))
                .build();

        assertThat(mapper.toSpring(new InboundMessage(message, null).getHeaders()))
                .containsEntry("nats_subject", "users.%61dmin")
                .containsEntry("nats_message", message);
    }

    @Test
    void shouldReadHeadersOfOthersAsTheyAre() {
        // when
        Map<String, Object> headers = received(new Headers()
                .put("count", "many")
                .put("plain", "1")
                .put(HeaderMapper.TYPES, "integer count", "java.lang.Runtime plain", "nonsense"));

        // then
        assertThat(headers).containsEntry("count", "many").containsEntry("plain", "1");
    }

    @Test
    void shouldSayWhichHeaderCannotBeSent() {
        assertThatThrownBy(() -> sent(Map.of("my header", "1")))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Header 'my header' cannot be sent");
    }
}
