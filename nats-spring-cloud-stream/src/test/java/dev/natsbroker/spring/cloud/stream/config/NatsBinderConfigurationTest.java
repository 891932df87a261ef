package dev.natsbroker.spring.cloud.stream.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.cloud.stream.NatsBinder;
import dev.natsbroker.spring.cloud.stream.outbound.Unconfirmed;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("full")
class NatsBinderConfigurationTest {
    /** An application, whose connection nobody needs. */
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(NatsAutoConfiguration.class, NatsBinderAutoConfiguration.class))
            .withPropertyValues("nats.startup=on-demand");

    private static ApplicationContextRunner binder() {
        return new ApplicationContextRunner().withUserConfiguration(NatsBinderConfiguration.class);
    }

    @Test
    void shouldUseTheConnectionOfTheApplicationAbove() {
        application.run(above -> binder().withParent(above).run(context -> {
            assertThat(context).hasSingleBean(NatsBinder.class).hasSingleBean(BinderHealthIndicator.class);
            assertThat(context.getBeanFactory().getBeanNamesForType(NatsConnectionFactory.class))
                    .isEmpty();
            assertThat(context.getBean(NatsConnectionFactory.class))
                    .isSameAs(above.getBean(NatsConnectionFactory.class));
            assertThat(context.getBean(Unconfirmed.class)).isSameAs(above.getBean(Unconfirmed.class));
        }));
    }

    @Test
    void shouldHaveAConnectionOfItsOwnWithoutAnApplicationAbove() {
        binder().withPropertyValues("nats.startup=on-demand")
                .run(context -> assertThat(context)
                        .hasSingleBean(NatsBinder.class)
                        .hasSingleBean(NatsConnectionFactory.class)
                        .hasSingleBean(Unconfirmed.class));
    }

    @Test
    void shouldDoWithoutHealthIndicators() {
        binder().withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
                .withPropertyValues("nats.startup=on-demand")
                .run(context -> assertThat(context).hasNotFailed().hasSingleBean(NatsBinder.class));
    }

    @Test
    void shouldLetNativeImagesBindItsProperties() {
        // when
        RuntimeHints hints = new RuntimeHints();
        AotServices.factories()
                .load(RuntimeHintsRegistrar.class)
                .forEach(registrar -> registrar.registerHints(hints, getClass().getClassLoader()));

        // then
        assertThat(RuntimeHintsPredicates.reflection().onMethodInvocation(NatsConsumerProperties.class, "setPrefetch"))
                .accepts(hints);
    }

    @Test
    void shouldTakePropertiesOfABindingOrTheDefaults() {
        binder().withPropertyValues(
                        "nats.startup=on-demand",
                        "spring.cloud.stream.nats.default.consumer.ack-mode=confirmed",
                        "spring.cloud.stream.nats.bindings.orders-in-0.consumer.prefetch=7")
                .run(context -> {
                    NatsBinder binder = context.getBean(NatsBinder.class);
                    NatsConsumerProperties orders = binder.getExtendedConsumerProperties("orders-in-0");
                    assertThat(orders.getPrefetch()).isEqualTo(7);
                    assertThat(binder.getExtendedConsumerProperties("others-in-0")
                                    .getAckMode())
                            .isEqualTo(AckMode.CONFIRMED);
                });
    }
}
