package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.client.NatsProperties;
import dev.natsbroker.autoconfigure.client.PropertiesNatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.StartedServer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.ssl.SslBundles;

/**
 * Points the application's connection at its embedded broker, and starts the broker if a bean connects before the broker's lifecycle phase.
 * Everything except the address comes from the properties.
 */
final class EmbeddedBrokerConnectionDetails extends PropertiesNatsConnectionDetails implements StartedServer {
    private final NatsBrokerLifecycle lifecycle;
    private final LocalNatsPort port;

    EmbeddedBrokerConnectionDetails(
            NatsBrokerLifecycle lifecycle,
            LocalNatsPort port,
            NatsProperties properties,
            @Nullable SslBundles sslBundles) {
        super(properties, sslBundles);
        this.lifecycle = lifecycle;
        this.port = port;
    }

    /** Defines the details that the application would have without these. */
    static BeanDefinition replacement(BeanFactory beans) {
        return new RootBeanDefinition(
                PropertiesNatsConnectionDetails.class,
                () -> new PropertiesNatsConnectionDetails(
                        beans.getBean(NatsProperties.class),
                        beans.getBeanProvider(SslBundles.class).getIfAvailable()));
    }

    @Override
    public boolean isInProcess() {
        return true;
    }

    @Override
    public List<String> getServers() {
        if (lifecycle.startEarly()) {
            // Beans created from now on may need the port before the started event is published.
            port.tell(lifecycle.broker());
        }
        return List.of(lifecycle.broker().clientUri().toString());
    }
}
