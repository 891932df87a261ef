package dev.natsbroker.test;

import java.util.Map;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.util.ClassUtils;

/**
 * Opens an account for an application context, and closes it after all of its beans. Spring's context cache treats equal settings as the same
 * key.
 */
record EmbeddedNatsContextCustomizer(EmbeddedSettings settings) implements ContextCustomizer {
    private static final String DETAILS = "dev.natsbroker.autoconfigure.client.NatsConnectionDetails";

    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
        // Otherwise the engine on the test class path would make the application start its own broker.
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource(
                        "embeddedNats", Map.of("nats.broker.enabled", false, "nats.broker.embedded", false)));
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        TestAccount account = TestAccount.open(
                settings, settings.ownLogins() ? context.getEnvironment().getProperty("nats.username") : null);
        if (beans instanceof DefaultSingletonBeanRegistry registry) {
            registry.registerDisposableBean("embeddedNats", account::close); // registered first, so destroyed last
        }
        if (account.broker().options().mqtt().enabled()) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(
                            "embeddedMqtt",
                            Map.of("local.mqtt.port", account.broker().mqttPort())));
        }
        account.outbox().watch(beans);
        beans.addBeanPostProcessor(new OutboxGuard(context.getEnvironment()));
        beans.registerSingleton("embeddedNats", account);
        beans.registerSingleton("natsFaults", account.faults());
        beans.registerSingleton("natsAssertions", account.assertions());
        NatsTestClock clock = account.clock();
        if (clock != null) {
            beans.registerSingleton("natsTestClock", clock);
        }
        if (ClassUtils.isPresent(DETAILS, EmbeddedNatsContextCustomizer.class.getClassLoader())) {
            beans.registerSingleton(
                    "embeddedNatsConnectionDetails", EmbeddedNatsConnectionDetails.of(account, settings.ownLogins()));
        }
    }
}
