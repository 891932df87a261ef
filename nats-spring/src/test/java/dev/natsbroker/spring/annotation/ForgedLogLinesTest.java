package dev.natsbroker.spring.annotation;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.messaging.handler.annotation.Header;

@Tag("full")
class ForgedLogLinesTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    record Order(int total) {}

    static class Listeners {
        @Subscribe("core.json")
        void json(Order order) {}

        @Subscribe("core.header")
        void header(@Header("Priority") int priority) {}

        @Subscribe("core.text.*")
        void text(String text) {
            throw new IllegalStateException("Cannot ship", new IllegalArgumentException("No article " + text));
        }

        @JetStreamListener(stream = "STORED", consumer = "stored")
        void stored(Order order) {}
    }

    private String printed() {
        StringWriter text = new StringWriter();
        log.lines().forEach(line -> text.append(line).append('\n'));
        log.tracesBelow("").stream()
                .filter(Objects::nonNull)
                .forEach(failure -> failure.printStackTrace(new PrintWriter(text)));
        return text.toString();
    }

    @Test
    @SuppressWarnings("try") // the context only has to run
    void shouldKeepWhatASenderWritesWithinALine() throws Exception {
        // given
        nats.client()
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("STORED")
                        .subjects("stored.>")
                        .storageType(StorageType.Memory)
                        .build());
        try (ListenerContext _ = ListenerContext.start(nats, Map.of(), beans -> beans.register(Listeners.class))) {
            // when
            nats.client().publish("core.json", "{\"total\":\"\\nFORGED json\"}".getBytes(UTF_8));
            nats.client().publish("core.header", new Headers().put("Priority", "a\u001BEFORGED-header"), new byte[0]);
            nats.client().publish("core.text.\u001BEFORGED-subject", "\r\nFORGED text".getBytes(UTF_8));
            nats.client().publish("stored.order", "{\"total\":\"a\u2028FORGED stored\"}".getBytes(UTF_8));

            // then
            await().untilAsserted(() -> assertThat(printed())
                    .contains("FORGED json", "FORGED-header", "FORGED-subject", "FORGED text", "FORGED stored"));
            assertThat(printed()).doesNotContain("\nFORGED", "\u001B", "\u2028");
        }
    }
}
