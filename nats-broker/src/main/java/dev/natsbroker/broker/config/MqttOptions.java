package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT listener and its sessions. {@link MqttKeys} has further options.
 *
 * @param host address to bind to
 * @param port TCP port; 0 for off, -1 for a random free port
 * @param tls TLS of the port; null for none
 * @param authorization overrides the server's authorization, which applies to anything not set here; cannot have users
 * @param ackWait after which an unacknowledged message is resent to an MQTT 3.1.1 client; zero selects the default of 30 seconds
 * @param maxAckPending unacknowledged messages of a session, up to 65,535; 0 selects the default of 1,024
 * @param jsDomain the JetStream domain that stores sessions and messages; null for the server's own
 * @param jsApiTimeout how long to wait for JetStream; zero selects the default of 5 seconds
 * @param streamReplicas replicas of the MQTT streams when they are created; 0 to derive them from the size of the cluster
 * @param consumerMemoryStorage whether the consumers of sessions keep their state in memory
 * @param consumerInactiveThreshold after which the consumer of a disconnected session is deleted; zero for never
 * @param rejectQos2Publish whether a client that publishes with QoS 2 is disconnected
 * @param downgradeQos2Subscribe whether a subscription with QoS 2 is granted QoS 1
 * @param maxKeepAlive the longest keep alive of an MQTT 5 client, in whole seconds up to 65,535; zero for no limit
 * @param maxSessionExpiry the longest time that a disconnected session is kept; zero for no limit
 * @param maxRetainedMessages retained messages of each account, applied when their stream is created; -1 for no limit
 */
public record MqttOptions(
        String host,
        int port,
        @Nullable TlsOptions tls,
        AuthorizationOptions authorization,
        Duration ackWait,
        int maxAckPending,
        @Nullable String jsDomain,
        Duration jsApiTimeout,
        int streamReplicas,
        boolean consumerMemoryStorage,
        Duration consumerInactiveThreshold,
        boolean rejectQos2Publish,
        boolean downgradeQos2Subscribe,
        Duration maxKeepAlive,
        Duration maxSessionExpiry,
        long maxRetainedMessages) {

    /** Validates the ranges and fills in the defaults. */
    public MqttOptions {
        port = MqttKeys.PORT.checked(port);
        if (!authorization.users().isEmpty()) {
            throw new IllegalArgumentException("mqtt authorization cannot have users: add them to the server's own");
        }
        ackWait = MqttKeys.ACK_WAIT.checked(ackWait);
        jsApiTimeout = MqttKeys.JS_API_TIMEOUT.checked(jsApiTimeout);
        consumerInactiveThreshold = MqttKeys.CONSUMER_INACTIVE_THRESHOLD.checked(consumerInactiveThreshold);
        maxAckPending = MqttKeys.MAX_ACK_PENDING.checked(maxAckPending);
        streamReplicas = MqttKeys.STREAM_REPLICAS.checked(streamReplicas);
        maxKeepAlive = MqttKeys.MAX_KEEP_ALIVE.checked(maxKeepAlive);
        maxSessionExpiry = MqttKeys.MAX_SESSION_EXPIRY.checked(maxSessionExpiry);
        maxRetainedMessages = MqttKeys.MAX_RETAINED_MESSAGES.checked(maxRetainedMessages);
        jsDomain = jsDomain == null || jsDomain.isEmpty() ? null : jsDomain;
    }

    /** Returns the default options. */
    public static MqttOptions defaults() {
        return new Builder(new OptionValues()).build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return defaults().toBuilder();
    }

    /** Whether the MQTT listener is enabled. */
    public boolean enabled() {
        return port != 0;
    }

    /** The time in which an MQTT client of {@code server} must authenticate. */
    public Duration authTimeout(BrokerOptions server) {
        return Objects.requireNonNullElseGet(authorization.timeout(), server::authTimeout);
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .host(host)
                .port(port)
                .tls(tls)
                .authorization(authorization)
                .ackWait(ackWait)
                .maxAckPending(maxAckPending)
                .jsDomain(jsDomain)
                .jsApiTimeout(jsApiTimeout)
                .streamReplicas(streamReplicas)
                .consumerMemoryStorage(consumerMemoryStorage)
                .consumerInactiveThreshold(consumerInactiveThreshold)
                .rejectQos2Publish(rejectQos2Publish)
                .downgradeQos2Subscribe(downgradeQos2Subscribe)
                .maxKeepAlive(maxKeepAlive)
                .maxSessionExpiry(maxSessionExpiry)
                .maxRetainedMessages(maxRetainedMessages);
    }

    /** Builds {@link MqttOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder host(String host) {
            return with(MqttKeys.HOST, host);
        }

        public Builder port(int port) {
            return with(MqttKeys.PORT, port);
        }

        public Builder tls(@Nullable TlsOptions tls) {
            return with(MqttKeys.TLS, tls);
        }

        public Builder authorization(AuthorizationOptions authorization) {
            MqttKeys.LOGIN.set(values, authorization);
            return this;
        }

        public Builder ackWait(Duration ackWait) {
            return with(MqttKeys.ACK_WAIT, ackWait);
        }

        public Builder maxAckPending(int maxAckPending) {
            return with(MqttKeys.MAX_ACK_PENDING, maxAckPending);
        }

        public Builder jsDomain(@Nullable String jsDomain) {
            return with(MqttKeys.JS_DOMAIN, jsDomain);
        }

        public Builder jsApiTimeout(Duration jsApiTimeout) {
            return with(MqttKeys.JS_API_TIMEOUT, jsApiTimeout);
        }

        public Builder streamReplicas(int streamReplicas) {
            return with(MqttKeys.STREAM_REPLICAS, streamReplicas);
        }

        public Builder consumerMemoryStorage(boolean consumerMemoryStorage) {
            return with(MqttKeys.CONSUMER_MEMORY_STORAGE, consumerMemoryStorage);
        }

        public Builder consumerInactiveThreshold(Duration consumerInactiveThreshold) {
            return with(MqttKeys.CONSUMER_INACTIVE_THRESHOLD, consumerInactiveThreshold);
        }

        public Builder rejectQos2Publish(boolean rejectQos2Publish) {
            return with(MqttKeys.REJECT_QOS2_PUBLISH, rejectQos2Publish);
        }

        public Builder downgradeQos2Subscribe(boolean downgradeQos2Subscribe) {
            return with(MqttKeys.DOWNGRADE_QOS2_SUBSCRIBE, downgradeQos2Subscribe);
        }

        public Builder maxKeepAlive(Duration maxKeepAlive) {
            return with(MqttKeys.MAX_KEEP_ALIVE, maxKeepAlive);
        }

        public Builder maxSessionExpiry(Duration maxSessionExpiry) {
            return with(MqttKeys.MAX_SESSION_EXPIRY, maxSessionExpiry);
        }

        public Builder maxRetainedMessages(long maxRetainedMessages) {
            return with(MqttKeys.MAX_RETAINED_MESSAGES, maxRetainedMessages);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public MqttOptions build() {
            return new MqttOptions(
                    get(MqttKeys.HOST),
                    get(MqttKeys.PORT),
                    get(MqttKeys.TLS),
                    MqttKeys.LOGIN.get(values),
                    get(MqttKeys.ACK_WAIT),
                    get(MqttKeys.MAX_ACK_PENDING),
                    get(MqttKeys.JS_DOMAIN),
                    get(MqttKeys.JS_API_TIMEOUT),
                    get(MqttKeys.STREAM_REPLICAS),
                    get(MqttKeys.CONSUMER_MEMORY_STORAGE),
                    get(MqttKeys.CONSUMER_INACTIVE_THRESHOLD),
                    get(MqttKeys.REJECT_QOS2_PUBLISH),
                    get(MqttKeys.DOWNGRADE_QOS2_SUBSCRIBE),
                    get(MqttKeys.MAX_KEEP_ALIVE),
                    get(MqttKeys.MAX_SESSION_EXPIRY),
                    get(MqttKeys.MAX_RETAINED_MESSAGES));
        }
    }
}
