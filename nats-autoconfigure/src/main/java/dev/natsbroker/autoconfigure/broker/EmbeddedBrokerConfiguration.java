package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.client.NatsConnectionDetails;
import dev.natsbroker.autoconfigure.client.NatsProperties;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;

/**
 * Configures a broker for the application's own use, for example during development. It listens on a random local port and stores JetStream
 * data in a temporary directory, unless the properties or the configuration file override that. The application connects to it automatically.
 * A broker that runs because of {@code nats.broker.enabled} although servers are configured is just as private.
 */
@Configuration(proxyBeanMethods = false)
@Conditional(EmbeddedMode.Wanted.class)
class EmbeddedBrokerConfiguration {

    @Bean
    TemporaryStore natsBrokerTemporaryStore() {
        return new TemporaryStore();
    }

    @Bean
    EmbeddedBrokerOptions embeddedNatsBrokerOptions(BrokerBinding binding, TemporaryStore store) {
        return new EmbeddedBrokerOptions(binding, store);
    }

    @Configuration(proxyBeanMethods = false)
    @Conditional(EmbeddedMode.InUse.class)
    @ConditionalOnClass(NatsConnectionFactory.class)
    @EnableConfigurationProperties(NatsProperties.class)
    static class ClientConfiguration {

        @Bean
        @ConditionalOnMissingBean(NatsConnectionDetails.class)
        EmbeddedBrokerConnectionDetails embeddedNatsConnectionDetails(
                NatsBrokerLifecycle lifecycle,
                LocalNatsPort port,
                NatsProperties properties,
                ObjectProvider<SslBundles> sslBundles) {
            return new EmbeddedBrokerConnectionDetails(lifecycle, port, properties, sslBundles.getIfAvailable());
        }
    }
}
