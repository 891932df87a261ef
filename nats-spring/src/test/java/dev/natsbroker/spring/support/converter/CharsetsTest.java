package dev.natsbroker.spring.support.converter;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.natsbroker.spring.support.OutboundMessage;
import io.cloudevents.CloudEvent;
import io.cloudevents.core.builder.CloudEventBuilder;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.net.URI;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CharsetsTest {
    private static final String TEXT = "Köln";
    private static final String JSON = "{\"name\":\"Köln\"}";
    private static final PayloadConverters CONVERTERS = Converters.withBeans();

    record Town(String name) {}

    private static Message message(String contentType, byte[] payload) {
        return new NatsMessage("towns", null, new Headers().put("Content-Type", contentType), payload);
    }

    private static byte[] sent(String contentType, Object value) {
        return OutboundMessage.to("towns", value, new Headers().put("Content-Type", contentType), CONVERTERS)
                .body();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "text/plain",
                "text/plain;charset=utf8",
                "text/plain; charset=\"UTF-8\"",
                "text/plain; note=\"a; charset=none\"",
                "text/plain; x-charset=none",
                "text/plain; charset=",
                "text/plain; charset=\"\"",
                "text/plain; charset='utf-8'",
                "no media type;;"
            })
    void shouldUseUtf8UnlessAnotherCharsetIsNamed(String contentType) {
        assertThat(CONVERTERS.<String>read(message(contentType, TEXT.getBytes(UTF_8)), String.class))
                .isEqualTo(TEXT);
        assertThat(CONVERTERS.<String>read(message(contentType, new byte[] {-1}), String.class))
                .isEqualTo("\uFFFD");
        assertThat(sent(contentType, TEXT)).isEqualTo(TEXT.getBytes(UTF_8));
    }

    @Test
    void shouldLeaveBytesAlone() {
        byte[] bytes = {-1};

        assertThat(CONVERTERS.<byte[]>read(message("text/plain; charset=none", bytes), byte[].class))
                .isEqualTo(bytes);
        assertThat(sent("text/plain; charset=none", bytes)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @CsvSource({
        "charset=ISO-8859-1, ISO-8859-1",
        "a=b;CHARSET=\"latin1\" ;c=d, ISO-8859-1",
        "charset=UTF-16, UTF-16",
        "charset=utf-16le, UTF-16LE"
    })
    void shouldReadAndWriteTheNamedCharset(String parameters, Charset charset) {
        Message text = message("text/plain; " + parameters, TEXT.getBytes(charset));
        Message json = message("application/json; " + parameters, JSON.getBytes(charset));

        assertThat(CONVERTERS.<String>read(text, String.class)).isEqualTo(TEXT);
        assertThat(CONVERTERS.<Object>read(text, Object.class)).isEqualTo(TEXT);
        assertThat(CONVERTERS.<Town>read(json, Town.class)).isEqualTo(new Town(TEXT));
        assertThat(sent("text/plain; " + parameters, TEXT)).isEqualTo(text.getData());
        assertThat(sent("application/json; " + parameters, new Town(TEXT))).isEqualTo(json.getData());
    }

    @Test
    void shouldFindTheHeaderInAnyCase() {
        Headers headers = new Headers().put("content-type", "text/plain; charset=latin1");

        assertThat(CONVERTERS.<String>read(
                        new NatsMessage("towns", null, headers, TEXT.getBytes(ISO_8859_1)), String.class))
                .isEqualTo(TEXT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"klingon", "no name", "US-ASCII"})
    void shouldRefuseACharsetThatIsUnknownOrDoesNotFit(String charset) {
        String contentType = "text/plain; charset=" + charset;

        assertThatExceptionOfType(PayloadConversionException.class)
                .isThrownBy(() -> CONVERTERS.read(message(contentType, TEXT.getBytes(UTF_8)), String.class))
                .withMessageContainingAll(charset, "UTF-8");
        assertThatExceptionOfType(PayloadConversionException.class)
                .isThrownBy(() -> sent(contentType, TEXT))
                .withMessageContainingAll(charset, "UTF-8");
    }

    @Test
    void shouldReadTheDataOfAnEventInEitherMode() {
        CloudEvent event = CloudEventBuilder.v1()
                .withId("1")
                .withSource(URI.create("/atlas"))
                .withType("town")
                .withData("application/json; charset=latin1", JSON.getBytes(ISO_8859_1))
                .build();

        for (CloudEventMode mode : CloudEventMode.values()) {
            Message message = Converters.sent(Converters.in(mode), event);

            assertThat(CONVERTERS.<Town>read(message, Town.class)).isEqualTo(new Town(TEXT));
            assertThat(CONVERTERS.<CloudEvent>read(message, CloudEvent.class)).isEqualTo(event);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "ISO-8859-1"})
    void shouldReadJsonWithinAnEventInTheCharsetOfTheEvent(Charset charset) {
        String event = """
                {"specversion":"1.0","id":"1","source":"/atlas","type":"town",
                "datacontenttype":"application/json; charset=latin1","data":{"name":"Köln"}}""";
        Message message = message("application/cloudevents+json; charset=" + charset, event.getBytes(charset));

        assertThat(CONVERTERS.<Town>read(message, Town.class)).isEqualTo(new Town(TEXT));
        assertThat(CONVERTERS.<CloudEvent>read(message, CloudEvent.class).getData())
                .satisfies(data -> assertThat(data.toBytes()).isEqualTo(JSON.getBytes(ISO_8859_1)));
    }
}
