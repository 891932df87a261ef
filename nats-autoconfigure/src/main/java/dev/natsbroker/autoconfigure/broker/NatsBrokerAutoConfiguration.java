package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.binding.StrictBinding;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.BrokerOptionsBuilder;
import dev.natsbroker.broker.config.TlsOptions;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Runs a broker in the application if {@code nats.broker.enabled} or {@code nats.broker.embedded} says so, unless there is one
 * already.
 *
 * <p>The options come from {@link NatsBrokerProperties}, the configuration file that these name, and
 * {@link NatsBrokerOptionsCustomizer} beans, or from a {@link BrokerOptions} bean in place of all that.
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
@Import({StrictBinding.class, EmbeddedBrokerConfiguration.class})
public final class NatsBrokerAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    BrokerOptions natsBrokerOptions(
            NatsBrokerProperties properties,
            Environment environment,
            ObjectProvider<SslBundles> sslBundles,
            ObjectProvider<EmbeddedBrokerOptions> embedded,
            ObjectProvider<NatsBrokerOptionsCustomizer> customizers) {
        NatsBrokerOptionsMapper mapper =
                new NatsBrokerOptionsMapper(name -> sslBundles.getObject().getBundle(name));
        Consumer<BrokerOptionsBuilder> defaults = builder -> {
            JetStreamMapping.enableIfConfigured(builder, environment);
            embedded.ifAvailable(ofEmbedded -> ofEmbedded.applyTo(builder));
        };
        BrokerOptionsBuilder builder = mapper.map(properties, defaults).toBuilder();
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        BrokerOptions options = builder.build();
        new EmptyLogins(Binder.get(environment)).check(options);
        return options;
    }

    @Bean
    @ConditionalOnMissingBean
    NatsBrokerLifecycle natsBrokerLifecycle(
            BrokerOptions options,
            ApplicationEventPublisher events,
            NatsBrokerProperties properties,
            ObjectProvider<SslBundles> sslBundles) {
        NatsBrokerLifecycle lifecycle = new NatsBrokerLifecycle(options, events);
        watchBundle(options.tls(), properties.tls(), sslBundles, lifecycle, TlsMapping::renewed);
        watchBundle(
                options.webSocket().tls(),
                properties.websocket().tls(),
                sslBundles,
                lifecycle,
                TlsMapping::renewedForWebSocket);
        return lifecycle;
    }

    private static void watchBundle(
            @Nullable TlsOptions used,
            NatsBrokerProperties.@Nullable Tls properties,
            ObjectProvider<SslBundles> sslBundles,
            NatsBrokerLifecycle lifecycle,
            BiFunction<BrokerOptions, SslBundle, BrokerOptions> renewed) {
        String bundle = properties == null ? null : properties.bundle();
        boolean isInUse = used != null && used.keyMaterial() != null;
        if (isInUse && StringUtils.hasText(bundle)) {
            sslBundles
                    .getObject()
                    .addBundleUpdateHandler(
                            bundle, reloaded -> lifecycle.useKeys(options -> renewed.apply(options, reloaded)));
        }
    }

    @Bean
    LocalNatsPort localNatsPort(ConfigurableEnvironment environment) {
        return new LocalNatsPort(environment);
    }

    /** Somebody wants a broker. */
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

        // Not on the class: its condition comes from the library that may be absent.
        @Bean
        @ConditionalOnEnabledHealthIndicator("nats-broker")
        @ConditionalOnMissingBean(name = "natsBrokerHealthIndicator")
        NatsBrokerHealthIndicator natsBrokerHealthIndicator(NatsBrokerLifecycle lifecycle) {
            return new NatsBrokerHealthIndicator(lifecycle::brokerOrNull);
        }
    }
}
