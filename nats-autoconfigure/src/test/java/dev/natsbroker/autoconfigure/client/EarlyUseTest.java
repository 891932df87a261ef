package dev.natsbroker.autoconfigure.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.ClientFixture;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.object.ObjectStoreOperations;
import dev.natsbroker.spring.reactive.ReactiveJetStreamOperations;
import dev.natsbroker.spring.topology.ConsumerDeclaration;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;

@Tag("full")
class EarlyUseTest {
    @RegisterExtension
    static final ClientFixture NATS = new ClientFixture();

    private static ApplicationContextRunner initializing(Consumer<BeanFactory> use) {
        return NATS.contextRunner()
                .withInitializer(context -> ((GenericApplicationContext) context)
                        .registerBean(InitializingBean.class, () -> () -> use.accept(context)));
    }

    private static StreamConfiguration stream(String name) {
        return StreamConfiguration.builder().name(name).subjects(name).build();
    }

    @Test
    void shouldCreateWhatPropertiesDeclare() {
        initializing(beans -> {
                    JetStreamOperations jetStream = beans.getBean(JetStreamOperations.class);
                    jetStream.publishAsync("plain", "a").join();
                    jetStream.publish("divided.a", "a");
                    beans.getBean(KeyValueOperations.class)
                            .bucket("settings", String.class)
                            .put("a", "b");
                    beans.getBean(ObjectStoreOperations.class).bucket("files").list();
                })
                .withPropertyValues(
                        "nats.jetstream.streams.PLAIN.subjects=plain",
                        "nats.jetstream.streams.DIVIDED.subjects=divided.{id}",
                        "nats.jetstream.streams.DIVIDED.partitions=2",
                        "nats.jetstream.streams.DIVIDED.partition-by=id",
                        "nats.jetstream.key-value-buckets.settings.history=1",
                        "nats.jetstream.object-store-buckets.files.storage=memory")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldCreateWhatALaterBeanDeclaresForAnotherThread() {
        NATS.contextRunner()
                .withUserConfiguration(ReactiveSeeder.class, Declaring.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void shouldLeaveAnUpdateUntilListenersHaveTheirSubjects() {
        String subjects = "nats.jetstream.streams.GROWING.subjects=old";
        NATS.contextRunner()
                .withPropertyValues(subjects)
                .run(context -> assertThat(context).hasNotFailed());

        initializing(beans -> assertThat(subjectsOf(beans)).containsExactly("old"))
                .withPropertyValues(subjects + ",new", "nats.jetstream.provision=update")
                .run(context -> assertThat(subjectsOf(context)).contains("old", "new"));
    }

    private static List<String> subjectsOf(BeanFactory beans) {
        return beans.getBean(NatsOperations.class)
                .execute(connection -> connection
                        .jetStreamManagement()
                        .getStreamInfo("GROWING")
                        .getConfiguration()
                        .getSubjects());
    }

    @ParameterizedTest
    @ValueSource(strings = {"provision=validate", "streams.REFUSED.retention=interest"})
    void shouldNotCreateAStreamThatIsForbiddenOrWouldDropTheMessage(String property) {
        initializing(beans -> beans.getBean(JetStreamOperations.class).publish("refused", "a"))
                .withPropertyValues(
                        "nats.jetstream.streams.REFUSED.subjects=refused",
                        "nats.jetstream.publish-timeout=1s",
                        "nats.jetstream." + property)
                .run(context -> assertThat(context).getFailure().hasCauseInstanceOf(NatsException.class));
    }

    @ParameterizedTest
    @CsvSource({"NARROW, NARROW.other, true", "WIDE, WIDE.>, false"})
    void shouldCreateAnInterestStreamOnlyIfItsConsumersKeepEverySubject(String name, String filter, boolean fails) {
        ConsumerConfiguration audit = ConsumerConfiguration.builder()
                .durable("audit")
                .filterSubject(filter)
                .build();

        initializing(beans -> beans.getBean(JetStreamOperations.class).publish(name + ".seed", "a"))
                .withBean(ConsumerDeclaration.class, () -> new ConsumerDeclaration(name, audit))
                .withPropertyValues(
                        "nats.jetstream.streams." + name + ".subjects=" + name + ".*",
                        "nats.jetstream.streams." + name + ".retention=interest")
                .run(context -> assertThat(context.getStartupFailure() != null).isEqualTo(fails));
    }

    static class ReactiveSeeder {
        ReactiveSeeder(ReactiveJetStreamOperations jetStream) {
            jetStream.publish("later", "a").block();
        }
    }

    static class Declaring {
        Declaring(ReactiveJetStreamOperations jetStream) {
            jetStream.publish("own", "a").block();
        }

        @Bean
        StreamConfiguration later() {
            return stream("later");
        }

        @Bean
        static StreamConfiguration own() {
            return stream("own");
        }
    }
}
