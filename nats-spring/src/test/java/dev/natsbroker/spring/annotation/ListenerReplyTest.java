package dev.natsbroker.spring.annotation;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.spring.core.RemoteErrorException;
import dev.natsbroker.spring.core.RequestMany;
import dev.natsbroker.spring.listener.ErrorReplyException;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.messaging.handler.annotation.SendTo;
import reactor.core.publisher.Mono;

class ListenerReplyTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final NatsTemplate template =
            new NatsTemplate(nats.connectionFactory(), new PayloadConverters(), LIMIT, SendObservations.NONE);
    private final ListenerContext context = ListenerContext.start(nats, Lookups.class, Accounts.class);

    static class Lookups {
        @Subscribe("lookup.null")
        @Nullable
        String nothing() {
            return null;
        }

        @Subscribe("lookup.empty")
        Mono<String> empty() {
            return Mono.empty();
        }

        @Subscribe("lookup.several")
        @Nullable
        String several(String question) {
            return null;
        }

        @Subscribe("lookup.forwarded")
        @SendTo("lookup.elsewhere")
        String forwarded(String question) {
            return question;
        }

        @Subscribe("lookup.refused")
        String refused() {
            throw new ErrorReplyException(404, "no such order");
        }
    }

    @NatsService(name = "accounts", version = "1.0.0")
    static class Accounts {
        @NatsEndpoint(subject = "accounts.balance")
        String balance() {
            throw new IllegalStateException("password secret was refused");
        }
    }

    @AfterEach
    void stop() {
        context.close();
    }

    @Test
    void shouldReplyToARequestThatHasNoValue() {
        assertThat(template.request("lookup.null", "", String.class)).isEmpty();
        assertThat(template.request("lookup.empty", "", String.class)).isEmpty();
    }

    @Test
    void shouldReplyToARequestWhoseIdResemblesThatOfAResult() {
        assertThat(template.to("lookup.forwarded")
                        .header("Nats-Msg-Id", "shop.order.42.1")
                        .payload("tea")
                        .request(String.class))
                .isEqualTo("tea");
    }

    @Test
    void shouldNotCountNoValueAmongSeveralReplies() throws Exception {
        // given: another responder, which replies after the listener
        Subscription inboxes = nats.client().subscribe("_INBOX.*");
        Dispatcher other = nats.client().createDispatcher(request -> {
            Message noValue = inboxes.nextMessage(LIMIT);
            nats.client().publish(noValue.getSubject(), "found".getBytes(StandardCharsets.UTF_8));
        });
        other.subscribe("lookup.several");
        nats.client().flush(LIMIT);

        // when, then
        RequestMany first = RequestMany.within(LIMIT).atMost(1).untilEmptyReply();
        assertThat(template.to("lookup.several").requestMany(first, String.class))
                .containsExactly("found");
        nats.client().closeDispatcher(other);
        inboxes.unsubscribe();
    }

    @Test
    void shouldNotRevealTheTextOfAnUnexpectedException() {
        assertThatExceptionOfType(RemoteErrorException.class)
                .isThrownBy(() -> template.request("accounts.balance", "", String.class))
                .satisfies(error -> assertThat(error.getCode()).isEqualTo(500))
                .satisfies(error -> assertThat(error.getDescription()).isEqualTo("Internal error"));
        await().untilAsserted(() -> assertThat(template.request("$SRV.STATS.accounts", "", String.class))
                .contains("500:Internal error")
                .doesNotContain("secret"));
    }

    @Test
    void shouldSendTheTextThatTheApplicationHasChosen() {
        assertThatExceptionOfType(RemoteErrorException.class)
                .isThrownBy(() -> template.request("lookup.refused", "", String.class))
                .satisfies(error -> assertThat(error.getDescription()).isEqualTo("no such order"));
    }
}
