package dev.natsbroker.spring.support;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.support.converter.JacksonConverter;
import dev.natsbroker.spring.support.converter.Payload;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.impl.Headers;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class UsualHeadersTest {
    record Order(int id) {}

    private final PayloadConverters converters = new PayloadConverters(new JacksonConverter(new JsonMapper()));

    private static Headers sent(Object value, PayloadConverters converters) {
        return Objects.requireNonNull(
                OutboundMessage.to("orders", value, null, converters).headers());
    }

    @Test
    void shouldShareReadOnlyHeadersAmongTheMessagesOfAClass() {
        Headers first = sent(new Order(1), converters);

        assertThat(sent(new Order(2), converters)).isSameAs(first);
        assertThat(first.isReadOnly()).isTrue();
        assertThat(first.getFirst(PayloadClasses.HEADER)).isEqualTo("UsualHeadersTest.Order");
    }

    @Test
    void shouldFollowEachSendersSettingAndEachValuesContentType() {
        sent(new Order(1), converters);

        assertThat(sent(new Order(1), converters.withPayloadClassHeader(false)).keySet())
                .containsExactly("Content-Type");
        assertThat(UsualHeaders.of(new Order(1), new Payload(new byte[0], "text/csv"), false)
                        .get("Content-Type"))
                .containsExactly("text/csv");
    }
}
