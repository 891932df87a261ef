package dev.natsbroker.autoconfigure.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsTemplate;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("full")
class ObservationSamplingTest {
    private static final String TRACE = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-";

    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private final List<String> started = new CopyOnWriteArrayList<>();
    private final ObservationRegistry registry = recordingRegistry();

    static class Echo {
        @Subscribe("echo")
        String echo(String text) {
            return text;
        }
    }

    private ObservationRegistry recordingRegistry() {
        ObservationRegistry recording = ObservationRegistry.create();
        recording.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStart(Observation.Context context) {
                started.add(context.getName());
            }
        });
        return recording;
    }

    private ApplicationContextRunner application(String... properties) {
        return NATS.contextRunner()
                .withBean(ObservationRegistry.class, () -> registry)
                .withBean(Echo.class, Echo::new)
                .withPropertyValues("nats.jetstream.streams.SAMPLED.subjects=sampled")
                .withPropertyValues(properties);
    }

    @Test
    void shouldObserveEveryMessageByDefault() {
        application().run(context -> {
            context.getBean(JetStreamTemplate.class)
                    .publishAsync("sampled", "a")
                    .join();
            context.getBean(NatsTemplate.class).request("echo", "b", String.class);

            assertThat(started).containsExactly("nats.publish", "nats.request", "nats.process");
        });
    }

    @Test
    void shouldHandleMessagesThatAreNotSampledWithoutAnObservation() {
        application("nats.observation.probability=0").run(context -> {
            context.getBean(JetStreamTemplate.class)
                    .publishAsync("sampled", "a")
                    .join();
            context.getBean(JetStreamTemplate.class).publish("sampled", "a");
            context.getBean(NatsTemplate.class).publish("echo", "a");
            String reply = context.getBean(NatsTemplate.class).request("echo", "b", String.class);

            assertThat(reply).isEqualTo("b");
            assertThat(started).isEmpty();
        });
    }

    @Test
    void shouldObserveWhatIsSentInsideAnotherObservation() {
        application("nats.observation.probability=0").run(context -> {
            Observation.createNotStarted("checkout", registry)
                    .observe(() -> context.getBean(JetStreamTemplate.class).publish("sampled", "a"));

            assertThat(started).containsExactly("checkout", "nats.publish");
        });
    }

    @ParameterizedTest
    @CsvSource({
        "traceparent, " + TRACE + "01, 1",
        "traceparent, " + TRACE + "03, 1",
        "traceparent, " + TRACE + "00, 0",
        "traceparent, nonsense?, 0",
        "baggage, tenant=7, 1",
        "b3, 1, 1"
    })
    void shouldObserveAMessageThatContinuesATrace(String header, String value, int observations) {
        application("nats.observation.probability=0").run(context -> {
            context.getBean(NatsTemplate.class)
                    .to("echo")
                    .header(header, value)
                    .payload("a")
                    .request(String.class);

            assertThat(started).hasSize(observations);
        });
    }

    @Test
    void shouldRefuseAProbabilityThatIsAPercentage() {
        application("nats.observation.probability=10")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasRootCauseMessage("The probability of an observation is 10.0, but must be from 0 to 1"));
    }
}
