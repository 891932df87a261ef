package dev.natsbroker.autoconfigure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/** A program for version 0.1.0 changes a record by copying it through its constructor. */
@SuppressWarnings("deprecation")
class ReleasedConstructorsTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveLaterPropertiesTheirDefaults(boolean embedded) {
        // given
        NatsBrokerProperties bound = new Binder(new MapConfigurationPropertySource(Map.of(
                        "nats.broker.embedded", String.valueOf(embedded),
                        "nats.broker.port", "4333",
                        "nats.broker.accounts.app.users[0].user", "alice",
                        "nats.broker.accounts.app.users[0].password", "secret")))
                .bindOrCreate(NatsBrokerProperties.PREFIX, NatsBrokerProperties.class);
        NatsBrokerProperties.Account app = bound.accounts().get("app");

        // when
        NatsBrokerProperties.Account account = new NatsBrokerProperties.Account(
                app.users(), app.defaultPermissions(), app.limits(), app.mappings(), app.jetstream());
        NatsBrokerProperties copy = new NatsBrokerProperties(
                bound.enabled(),
                bound.embedded(),
                bound.configFile(),
                bound.host(),
                bound.port(),
                bound.proxyProtocol(),
                bound.serverName(),
                bound.clientAdvertise(),
                bound.serverTags(),
                bound.serverMetadata(),
                bound.featureFlags(),
                bound.maxConnections(),
                bound.maxControlLine(),
                bound.maxPayload(),
                bound.maxPending(),
                bound.maxSubscriptions(),
                bound.maxSubTokens(),
                bound.maxClosedClients(),
                bound.noHeaderSupport(),
                bound.noFastProducerStall(),
                bound.disableSublistCache(),
                bound.ping(),
                bound.writeDeadline(),
                bound.writeTimeout(),
                bound.lameDuck(),
                bound.log(),
                bound.httpHost(),
                bound.httpPort(),
                bound.httpsPort(),
                bound.httpBasePath(),
                bound.metrics(),
                bound.pidFile(),
                bound.portsFileDir(),
                bound.authorization(),
                bound.noAuthUser(),
                Map.of("app", account),
                bound.mappings(),
                bound.systemAccount(),
                bound.noSystemAccount(),
                bound.tls(),
                bound.allowNonTls(),
                bound.jetstream(),
                bound.engine());

        // then
        assertThat(copy).isEqualTo(bound);
    }
}
