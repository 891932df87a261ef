package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.binding.LaterReads;
import dev.natsbroker.autoconfigure.binding.StrictBinding;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.LoadedConfig;
import dev.natsbroker.broker.disk.Disk;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Runs a broker in the application if {@code nats.broker.enabled} or {@code nats.broker.embedded} enables it, unless there is one already.
 *
 * <p>The options come from {@link NatsBrokerProperties}, the configuration file that they name, and {@link NatsBrokerOptionsCustomizer} beans,
 * unless a {@link BrokerOptions} bean replaces all of these.
 *
 * @since 0.1.0
 */
@AutoConfiguration(
        after = SslAutoConfiguration.class,
        beforeName = "dev.natsbroker.autoconfigure.client.NatsAutoConfiguration",
        afterName = {
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.export.simple.SimpleMetricsExportAutoConfiguration"
        })
@ConditionalOnClass(NatsBroker.class)
@Conditional(NatsBrokerAutoConfiguration.OnWish.class)
@ConditionalOnMissingBean(NatsBroker.class)
@EnableConfigurationProperties(NatsBrokerProperties.class)
@RegisterReflectionForBinding({NatsBrokerProperties.class, DeclaredProperty.Proxy.class})
@Import({StrictBinding.class, BrokerBinding.class, EmbeddedBrokerConfiguration.class})
public final class NatsBrokerAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    BrokerOptions natsBrokerOptions(
            NatsBrokerProperties properties,
            BrokerBinding binding,
            ObjectProvider<SslBundles> sslBundles,
            ObjectProvider<EmbeddedBrokerOptions> embedded,
            ObjectProvider<NatsBrokerOptionsCustomizer> customizers,
            ConfigurableListableBeanFactory beans) {
        NatsBrokerOptionsMapper mapper =
                new NatsBrokerOptionsMapper(name -> sslBundles.getObject().getBundle(name));
        Consumer<BrokerOptionsBuilder> defaults = builder -> {
            JetStreamMapping.enableIfConfigured(builder, binding.bound().sources());
            embedded.ifAvailable(ofEmbedded -> ofEmbedded.applyTo(builder));
        };
        LoadedConfig loaded = mapper.map(binding.valuesWith(properties), binding.bound()::isSet, defaults);
        binding.bound()
                .unknown()
                .requireUsed(
                        () -> Stream.concat(loaded.sources().variables().stream(), LaterReads.ofAll(beans).stream())
                                .collect(Collectors.toSet()));
        BrokerOptionsBuilder builder = loaded.options().toBuilder();
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        BrokerOptions options = builder.build();
        new EmptyLogins(binding.bound().binder()).check(options);
        binding.bound().warnOfProcessProperties();
        return options;
    }

    @Bean
    @ConditionalOnMissingBean
    NatsBrokerLifecycle natsBrokerLifecycle(
            BrokerOptions options,
            ApplicationEventPublisher events,
            NatsBrokerProperties properties,
            BrokerBinding binding,
            ObjectProvider<SslBundles> sslBundles,
            ObjectProvider<TemporaryStore> temporaryStore) {
        TrustMapping.requireInForce(binding.valuesWith(properties), options);
        TemporaryStore store = temporaryStore.getIfAvailable();
        Disk disk = store == null ? Disk.system() : store.diskFor(options);
        NatsBrokerLifecycle lifecycle = new NatsBrokerLifecycle(options, disk, events);
        BundleReload.watch(binding.valuesWith(properties), options, sslBundles::getObject, lifecycle);
        return lifecycle;
    }

    @Bean
    LocalNatsPort localNatsPort(ConfigurableEnvironment environment) {
        return new LocalNatsPort(environment);
    }

    /** Matches if a broker is requested. */
    static final class OnWish extends AnyNestedCondition {
        OnWish() {
            super(ConfigurationPhase.PARSE_CONFIGURATION);
        }

        @ConditionalOnBooleanProperty("nats.broker.enabled")
        static final class Enabled {}

        @Conditional(EmbeddedMode.InUse.class)
        static final class Embedded {}
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    @ConditionalOnBean(MeterRegistry.class)
    static class MetricsConfiguration {

        @Bean
        @ConditionalOnSingleCandidate(MeterRegistry.class)
        NatsBrokerMetrics natsBrokerMetrics(MeterRegistry registry) {
            return new NatsBrokerMetrics(registry);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class HealthConfiguration {

        // The condition is not on the class, because it comes from the library that may be absent.
        @Bean
        @ConditionalOnEnabledHealthIndicator("nats-broker")
        @ConditionalOnMissingBean(name = "natsBrokerHealthIndicator")
        NatsBrokerHealthIndicator natsBrokerHealthIndicator(NatsBrokerLifecycle lifecycle) {
            return new NatsBrokerHealthIndicator(lifecycle::brokerOrNull);
        }
    }
}
