package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper.durationOrNull;
import static dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper.textOrNull;

import dev.natsbroker.broker.config.AuthorizationOptions;
import dev.natsbroker.broker.config.MqttOptions;
import dev.natsbroker.broker.config.TlsOptions;
import org.jspecify.annotations.Nullable;

/** Maps the properties of the MQTT listener. */
final class MqttMapping {
    private MqttMapping() {}

    static MqttOptions.Builder map(MqttOptions.Builder options, MqttProperties properties, @Nullable TlsOptions tls) {
        return options.host(properties.host())
                .port(properties.port())
                .ackWait(properties.ackWait())
                .maxAckPending(properties.maxAckPending())
                .jsDomain(properties.jsDomain())
                .jsApiTimeout(properties.jsApiTimeout())
                .streamReplicas(properties.streamReplicas())
                .consumerMemoryStorage(properties.consumerMemoryStorage())
                .consumerInactiveThreshold(properties.consumerInactiveThreshold())
                .rejectQos2Publish(properties.rejectQos2Publish())
                .downgradeQos2Subscribe(properties.downgradeQos2Subscribe())
                .maxKeepAlive(properties.maxKeepAlive())
                .maxSessionExpiry(properties.maxSessionExpiry())
                .maxRetainedMessages(properties.maxRetainedMessages())
                .maxQueuedMessages(properties.maxQueuedMessages())
                .maxQueuedBytes(properties.maxQueuedBytes().toBytes())
                .maxQueuedAge(properties.maxQueuedAge())
                .maxSessions(properties.maxSessions())
                .maxSessionFilters(properties.maxSessionFilters())
                .maxNewSessionsPerMinute(properties.maxNewSessionsPerMinute())
                .tls(tls)
                .authorization(authorization(properties));
    }

    private static AuthorizationOptions authorization(MqttProperties properties) {
        return AuthorizationOptions.builder()
                .user(textOrNull(properties.user()))
                .password(textOrNull(properties.password()))
                .token(textOrNull(properties.token()))
                .timeout(durationOrNull(properties.authTimeout()))
                .noAuthUser(textOrNull(properties.noAuthUser()))
                .build();
    }
}
