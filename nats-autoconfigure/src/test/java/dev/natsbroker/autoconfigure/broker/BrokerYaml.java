package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.spring.Wait.LIMIT;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import io.nats.client.Options;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.mock.env.MockEnvironment;

/** What stands below {@code nats.broker} in an {@code application.yaml}, read by itself or by an application. */
final class BrokerYaml {
    private BrokerYaml() {}

    static PropertySource<?> source(String block) {
        byte[] file = ("nats.broker:\n" + block.indent(2)).getBytes(StandardCharsets.UTF_8);
        try {
            return new YamlPropertySourceLoader()
                    .load(block, new ByteArrayResource(file))
                    .get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static BrokerOptions read(String block) {
        return read(source(block));
    }

    /** The last source wins. */
    static BrokerOptions read(PropertySource<?>... sources) {
        MockEnvironment environment = new MockEnvironment();
        for (PropertySource<?> source : sources) {
            environment.getPropertySources().addFirst(source);
        }
        return NatsBrokerOptionsMapper.bind(environment);
    }

    static ApplicationContextRunner application(String block) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SslAutoConfiguration.class, NatsBrokerAutoConfiguration.class))
                .withPropertyValues(
                        "nats.broker.enabled=true",
                        "nats.broker.listen=127.0.0.1:0",
                        "nats.broker.engine.event-loops=1")
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addFirst(source(block)));
    }

    static NatsBroker broker(ApplicationContext context) {
        return context.getBean(NatsBrokerLifecycle.class).broker();
    }

    static Options.Builder client(ApplicationContext context) {
        return Options.builder()
                .server(broker(context).clientUri().toString())
                .maxReconnects(0)
                .connectionTimeout(LIMIT);
    }
}
