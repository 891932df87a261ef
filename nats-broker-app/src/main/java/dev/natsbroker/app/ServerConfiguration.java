package dev.natsbroker.app;

import dev.natsbroker.app.web.BrokerWebServerFactory;
import dev.natsbroker.app.web.SpringPages;
import dev.natsbroker.autoconfigure.broker.NatsBrokerHealthIndicator;
import dev.natsbroker.autoconfigure.broker.OverruledBrokerAutoConfiguration;
import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.autoconfigure.metrics.NatsObservationAutoConfiguration;
import dev.natsbroker.broker.BrokerVersion;
import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.monitoring.MonitoringServer;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import java.util.Map;
import java.util.Objects;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.info.InfoContributor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;

/**
 * The server's additions to Spring Boot's configuration. The broker is created earlier and registered as a bean. The starter's library is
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
    BrokerWebServerFactory brokerWebServerFactory(NatsBroker natsBroker, SpringPages springPages) {
        MonitoringServer monitoring = natsBroker.monitoring();
        return new BrokerWebServerFactory(Objects.requireNonNull(monitoring, "no monitoring port"), springPages);
    }

    @Bean
    NatsBrokerHealthIndicator natsBrokerHealthIndicator(NatsBroker natsBroker) {
        return new NatsBrokerHealthIndicator(() -> natsBroker);
    }

    @Bean
    InfoContributor natsBrokerInfoContributor(NatsBroker natsBroker) {
        return info -> info.withDetail(
                "natsBroker",
                Map.of(
                        "product", BrokerVersion.product(),
                        "compatibleVersion", BrokerVersion.COMPATIBLE,
                        "serverId", natsBroker.serverId()));
    }

    @Bean
    BrokerMeters natsBrokerMeters(NatsBroker natsBroker) {
        return new BrokerMeters(natsBroker.view());
    }
}
