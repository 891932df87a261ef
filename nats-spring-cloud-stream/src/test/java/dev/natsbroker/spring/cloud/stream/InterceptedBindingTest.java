package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.listener.ListenerCall;
import dev.natsbroker.spring.listener.ListenerInterceptor;
import dev.natsbroker.test.EmbeddedNats;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.integration.channel.DirectChannel;

@Tag("full")
@EmbeddedNats
class InterceptedBindingTest {
    private static final ScopedValue<ListenerCall.Kind> KIND = ScopedValue.newInstance();

    static class Binding implements ListenerInterceptor {
        @Override
        public void intercept(ListenerCall call) throws Exception {
            call.bind(KIND, call.getKind());
            call.proceed();
        }
    }

    @ParameterizedTest
    @CsvSource({"true, prices, SUBSCRIPTION", "false, orders, STREAM"})
    void shouldCallAFunctionWithinTheInterceptors(
            boolean core, String destination, ListenerCall.Kind kind, NatsBroker broker) {
        try (BinderFixture fixture = new BinderFixture(broker, Binding.class)) {
            // given
            var consumer = BinderFixture.consumer();
            var producer = BinderFixture.producer();
            consumer.getExtension().setCore(core);
            producer.getExtension().setCore(core);
            CompletableFuture<ListenerCall.Kind> seen = new CompletableFuture<>();
            DirectChannel input = new DirectChannel();
            input.subscribe(_ -> seen.complete(KIND.get()));
            fixture.bind(destination, "group", input, consumer);

            // when
            fixture.send(destination, producer).send(BinderFixture.message("1"));

            // then
            assertThat(seen).succeedsWithin(LIMIT).isEqualTo(kind);
        }
    }
}
