package dev.natsbroker.spring.annotation;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import io.nats.client.Subscription;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.MessageBuilder;

/** A sender does not steer a listener, nor whatever the listener hands its message to. */
class ControlHeadersTest {
    private static final byte[] PAYLOAD = {1};

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    static class Observer {
        final CompletableFuture<MessageHeaders> seen = new CompletableFuture<>();
        final CompletableFuture<Headers> raw = new CompletableFuture<>();

        @Subscribe("observed")
        void on(Message<byte[]> message, Headers headers) {
            raw.complete(headers);
            seen.complete(message.getHeaders());
        }
    }

    @Test
    void shouldShowControlHeadersOnlyAmongTheNativeOnes() throws Exception {
        // given
        List<String> control = List.of(
                "replyChannel",
                "errorChannel",
                "routingSlip",
                "json__TypeId__",
                "scst_targetDestination",
                "spring.cloud.stream.sendto.destination",
                "SPRING.Cloud.function.definition",
                "nats_replyTo",
                "nats_stream",
                "DestinationVariableMethodArgumentResolver.templateVariables");
        Headers sent = new Headers().put("Tenant", "a");
        control.forEach(name -> sent.put(name, "forged"));

        try (ListenerContext context = ListenerContext.start(nats, Observer.class)) {
            // when
            nats.client().publish("observed", sent, PAYLOAD);

            // then
            Observer observer = context.bean(Observer.class);
            assertThat(observer.seen.get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .containsOnlyKeys("Tenant", "nats_subject", "nats_message");
            assertThat(observer.raw.get().keySet()).containsAll(control);
        }
    }

    static class CoreRelay {
        @Subscribe("core.in")
        @SendTo("core.out")
        Message<byte[]> on(Message<byte[]> message) {
            return MessageBuilder.fromMessage(message)
                    .setHeader("Nats-TTL", "1h")
                    .build();
        }
    }

    @Test
    void shouldPassOnNoInstructionsOfTheSenderButThoseOfTheListener() throws Exception {
        try (ListenerContext context = ListenerContext.start(nats, CoreRelay.class)) {
            // given
            assertThat(context.container().isRunning()).isTrue();
            Subscription results = nats.client().subscribe("core.out");
            Headers sent =
                    new Headers().put("Tenant", "a").put("Nats-Rollup", "all").put("Nats-TTL", "1s");

            // when
            nats.client().publish("core.in", sent, PAYLOAD);

            // then
            Headers result = results.nextMessage(LIMIT).getHeaders();
            assertThat(result.keySet()).containsOnly("Tenant", "Nats-TTL");
            assertThat(result.get("Nats-TTL")).containsExactly("1h");
        }
    }

    static class StreamRelay {
        @JetStreamListener(stream = "IN", consumer = "relay")
        @SendTo("stored.out")
        Message<byte[]> on(Message<byte[]> message) {
            return message;
        }
    }

    @Test
    void shouldNotLetTheSenderPurgeTheStreamOfTheResults() throws Exception {
        // given
        addStream("IN", "stored.in");
        addStream("OUT", "stored.out");
        Subscription results = nats.client().subscribe("stored.out");

        try (ListenerContext context = ListenerContext.start(nats, StreamRelay.class)) {
            assertThat(context.container().isRunning()).isTrue();

            // when
            nats.client().jetStream().publish("stored.in", new Headers().put("Nats-Rollup", "all"), PAYLOAD);

            // then
            assertThat(results.nextMessage(LIMIT).getHeaders().keySet()).containsOnly("Nats-Msg-Id");
        }
    }

    private static void addStream(String name, String subject) throws Exception {
        nats.client()
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name(name)
                        .subjects(subject)
                        .storageType(StorageType.Memory)
                        .allowRollup(true)
                        .build());
    }
}
