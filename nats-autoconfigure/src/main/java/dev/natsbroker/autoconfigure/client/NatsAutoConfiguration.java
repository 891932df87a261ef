package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.autoconfigure.binding.StrictBinding;
import dev.natsbroker.autoconfigure.binding.UnreadProperties;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.core.ConnectionProxy;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.NatsConnections;
import dev.natsbroker.spring.core.StartupMode;
import io.nats.client.Connection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration for NATS connections, templates, declared streams and listeners.
 *
 * @since 0.1.0
 */
@AutoConfiguration(
        after = SslAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration",
            "org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration",
            "org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration"
        })
@ConditionalOnClass({Connection.class, NatsConnectionFactory.class})
@ConditionalOnBooleanProperty(name = "nats.enabled", matchIfMissing = true)
@EnableConfigurationProperties(NatsProperties.class)
@Import({
    StrictBinding.class,
    OtherStarterSelector.class,
    MissingSourceModule.class,
    NamedConnectionsRegistrar.class,
    NatsTemplatesConfiguration.class,
    NatsTopologyConfiguration.class,
    NatsStoresConfiguration.class,
    NatsAvroConfiguration.class,
    NatsReactiveConfiguration.class,
    NatsTransactionConfiguration.class,
    NatsListenersConfiguration.class
})
public final class NatsAutoConfiguration {

    @Bean
    static UnreadProperties natsUnreadProperties(ConfigurableApplicationContext context) {
        return new UnreadProperties(
                context,
                Map.of("nats", NatsProperties.class, "nats.jetstream.listeners.<name>", ListenerOverrides.class));
    }

    @Bean
    @ConditionalOnMissingBean(NatsConnectionDetails.class)
    PropertiesNatsConnectionDetails natsConnectionDetails(
            NatsProperties properties, ObjectProvider<SslBundles> sslBundles) {
        return new PropertiesNatsConnectionDetails(properties, sslBundles.getIfAvailable());
    }

    @Bean
    ConnectionAssembly natsConnectionAssembly(
            ObjectProvider<NatsOptionsCustomizer> customizers,
            NatsConnectionDetails details,
            ObjectProvider<SslBundles> sslBundles,
            ObjectProvider<NatsScheduler> scheduler,
            NatsProperties properties,
            Environment environment) {
        return new ConnectionAssembly(
                customizers.orderedStream().toList(),
                details,
                sslBundles.getIfAvailable(),
                applicationName(environment),
                scheduler.getIfAvailable(NatsScheduler::system),
                TopologyMapping.partitionedStreams(properties.getJetstream()));
    }

    private static @Nullable String applicationName(Environment environment) {
        return environment.getProperty("spring.application.name");
    }

    @Bean
    @ConditionalOnMissingBean(NatsConnectionFactory.class)
    DefaultNatsConnectionFactory natsConnectionFactory(
            ConnectionAssembly assembly, NatsProperties properties, NatsConnectionDetails details) {
        return assembly.factory(NatsConnections.DEFAULT, properties, details, startup(properties, details));
    }

    /** If only named connections are configured, the default connection is opened on first use. */
    private static StartupMode startup(NatsProperties properties, NatsConnectionDetails details) {
        boolean isConfigured = details.getClass() != PropertiesNatsConnectionDetails.class
                || !properties.getServers().isEmpty()
                || properties.getConnections().isEmpty();
        return isConfigured ? properties.getStartup() : StartupMode.ON_DEMAND;
    }

    @Bean
    @ConditionalOnMissingBean
    NatsConnections natsConnections(ObjectProvider<NatsConnectionFactory> factories) {
        return new NatsConnections(factories.stream().toList());
    }

    /** For code that needs the client library directly; the factory closes it. Lazy, since that is rare. */
    @Bean(destroyMethod = "")
    @Lazy
    @ConditionalOnMissingBean
    Connection natsConnection(NatsConnectionFactory factory) {
        return ConnectionProxy.of(factory);
    }
}
