package dev.natsbroker.spring.signature;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.NatsListenerErrorHandler;
import dev.natsbroker.spring.service.NatsEndpoint;
import dev.natsbroker.spring.service.NatsService;
import io.reactivex.rxjava3.core.Single;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import reactor.core.publisher.Mono;

class ServiceResultsTest {
    @RegisterExtension
    static final BrokerFixture NATS = new BrokerFixture();

    @NatsService(name = "shop", version = "1.0.0")
    static class Shop {
        @NatsEndpoint(subject = "double", errorHandler = "fallback")
        Single<Integer> twice(String amount) {
            return Single.fromCallable(() -> 2 * Integer.parseInt(amount));
        }
    }

    @Test
    @SuppressWarnings("try")
    void shouldAwaitAnEndpointAndItsErrorHandler() {
        NatsListenerErrorHandler fallback = (message, failure) -> Mono.just("unknown");
        try (ListenerContext application = ListenerContext.start(NATS, Map.of(), context -> {
            context.register(Shop.class);
            context.registerBean("fallback", NatsListenerErrorHandler.class, () -> fallback);
        })) {
            assertThat(NATS.askUntilAnswered("double", "2")).isEqualTo("4");
            assertThat(NATS.askUntilAnswered("double", "tea")).isEqualTo("unknown");
        }
    }
}
