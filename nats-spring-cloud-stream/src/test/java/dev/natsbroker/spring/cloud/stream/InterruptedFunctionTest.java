package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.next;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.test.EmbeddedNats;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.QueueChannel;

/** A function that a stop has interrupted has not finished, so what it returns is not its result. */
@EmbeddedNats
@Tag("full")
class InterruptedFunctionTest {
    private final AtomicBoolean hasWaited = new AtomicBoolean();

    /** The first call waits for a service that never answers. */
    private String ask(boolean restoresFlag) {
        try {
            if (!hasWaited.getAndSet(true)) {
                new CountDownLatch(1).await();
            }
            return "answer";
        } catch (InterruptedException e) {
            if (restoresFlag) {
                Thread.currentThread().interrupt();
            }
            return "fallback";
        }
    }

    @ParameterizedTest
    @CsvSource({"restored, true, false", "cleared, false, false", "batch, false, true"})
    void shouldPublishOnlyTheResultOfTheRepeat(String name, boolean restoresFlag, boolean isBatch, NatsBroker broker) {
        try (BinderFixture fixture = new BinderFixture(broker, "nats.listener.shutdown-timeout=100ms")) {
            QueueChannel results = fixture.receive(name + "-out", "results");
            DirectChannel output = fixture.send(name + "-out");
            DirectChannel input = new DirectChannel();
            input.subscribe(question -> output.send(message(ask(restoresFlag))));
            var properties = BinderFixture.consumer();
            properties.setBatchMode(isBatch);
            var binding = fixture.bind(name, "group", input, properties);
            fixture.send(name).send(message("question"));
            await().untilTrue(hasWaited);

            binding.stop();
            binding.start();

            assertThat(next(results)).isEqualTo("answer");
        }
    }
}
