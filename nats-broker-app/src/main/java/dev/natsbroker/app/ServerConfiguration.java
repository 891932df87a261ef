package dev.natsbroker.app;

import dev.natsbroker.app.web.BrokerWebServerFactory;
import dev.natsbroker.app.web.SpringPages;
import dev.natsbroker.autoconfigure.broker.NatsBrokerHealthIndicator;
import dev.natsbroker.autoconfigure.broker.OverruledBrokerAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.metrics.NatsObservationAutoConfiguration;
import dev.natsbroker.broker.BrokerVersion;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.Page;
import dev.natsbroker.broker.monitoring.Query;
import dev.natsbroker.broker.monitoring.pages.HealthCheck;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpStatus;

/**
 * The server's additions to Spring Boot's configuration. The broker may start after these beans are created, but before they are used. The starter's library is
 * on the class path only for the commands, and must not make the server a client.
 */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration(
        exclude = {
            NatsAutoConfiguration.class,
            NatsObservationAutoConfiguration.class,
            OverruledBrokerAutoConfiguration.class
        })
class ServerConfiguration {

    @Bean
    @ConditionalOnWebApplication
    BrokerWebServerFactory brokerWebServerFactory(Environment environment, SpringPages springPages) {
        return new BrokerWebServerFactory(environment.getRequiredProperty("server.port", Integer.class), springPages);
    }

    /** The properties {@code server.*} have no effect, so their values must not fail the start. */
    @Bean
    static ConfigurationPropertiesBindHandlerAdvisor withoutServerProperties() {
        return parent -> new AbstractBindHandler(parent) {
            @Override
            public <T> @Nullable Bindable<T> onStart(
                    ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
                return name.toString().equals("server") ? null : super.onStart(name, target, context);
            }
        };
    }

    @Bean
    @ConditionalOnBooleanProperty(name = "management.health.nats-broker.enabled", matchIfMissing = true)
    NatsBrokerHealthIndicator natsBrokerHealthIndicator(ServerProcess server) {
        return new NatsBrokerHealthIndicator(server::broker);
    }

    @Bean
    HealthIndicator readinessStateHealthIndicator(ServerProcess server) {
        return () -> probe(server, Status.OUT_OF_SERVICE, Status.OUT_OF_SERVICE);
    }

    /** A restart in lame duck mode would disconnect the remaining clients at once. */
    @Bean
    HealthIndicator livenessStateHealthIndicator(ServerProcess server) {
        return () -> probe(server, Status.UP, Status.DOWN);
    }

    /** Asks what the probes of the Helm chart ask. */
    private static Health probe(ServerProcess server, Status inLameDuckMode, Status onFailure) {
        BrokerView view = server.broker().view();
        if (view.isLameDuck()) {
            return Health.status(inLameDuckMode).build();
        }
        Page answer = new HealthCheck(view, server.log()).check(Query.parse("js-enabled-only=true"));
        return Health.status(answer.status() == HttpStatus.OK.value() ? Status.UP : onFailure)
                .build();
    }

    @Bean
    InfoContributor natsBrokerInfoContributor(ServerProcess server) {
        return info -> info.withDetail(
                "natsBroker",
                Map.of(
                        "product", BrokerVersion.product(),
                        "compatibleVersion", BrokerVersion.COMPATIBLE,
                        "serverId", server.broker().serverId()));
    }
}
