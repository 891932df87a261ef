package dev.natsbroker.autoconfigure.broker;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.NestedConfigurationProperty;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * MQTT listener. Its string form omits secrets.
 *
 * @param host Address to bind to.
 * @param port MQTT port, usually 1883. Use 0 to disable it, or -1 for a random port.
 * @param ackWait Time after which an unacknowledged message is resent to an MQTT 3.1.1 client.
 * @param maxAckPending Maximum unacknowledged messages of a session, up to 65535.
 * @param jsDomain JetStream domain that stores sessions and messages.
 * @param jsApiTimeout Timeout of requests to JetStream.
 * @param streamReplicas Replicas of the MQTT streams when they are created. Use 0 to derive them from the size of the cluster.
 * @param consumerMemoryStorage Whether the consumers of sessions keep their state in memory.
 * @param consumerInactiveThreshold Time after which the consumer of a disconnected session is deleted. Use 0 for never.
 * @param rejectQos2Publish Whether to disconnect a client that publishes with QoS 2.
 * @param downgradeQos2Subscribe Whether to grant QoS 1 to a subscription that asks for QoS 2.
 * @param maxKeepAlive Longest keep alive of an MQTT 5 client, in whole seconds up to 65535. Use 0 for no limit.
 * @param maxSessionExpiry Longest time that a disconnected session is kept, in whole seconds. Use 0 for no limit.
 * @param maxRetainedMessages Maximum retained messages of each account, applied when their stream is created. Use -1 for no limit.
 * @param maxQueuedMessages Maximum messages that wait for one session or shared subscription, beyond which the oldest are dropped. Use -1 for no limit.
 * @param maxQueuedBytes Maximum size of the messages that wait for one session or shared subscription. Use -1 for no limit.
 * @param maxQueuedAge Maximum age of the messages that wait for one session or shared subscription, in whole seconds. Use 0 for no limit.
 * @param maxSessions Maximum kept sessions of each account. Use -1 for no limit.
 * @param maxSessionFilters Maximum topic filters of all kept sessions of each account. Use -1 for no limit.
 * @param maxNewSessionsPerMinute Maximum client ids of each account that begin a kept session on this server in a minute. Use -1 for no limit.
 * @param noAuthUser User assigned to clients without credentials. Defaults to that of other clients.
 * @param user Name of the single user for MQTT clients.
 * @param password Password of that user, plain or bcrypt.
 * @param token Single token for MQTT clients, plain or bcrypt, which they send as their password.
 * @param authTimeout Authentication timeout. Defaults to that of other clients.
 * @param tls TLS settings of the port. Takes the same properties as the client listener.
 * @param ocspPeer OCSP verification of client certificates. May also be written below tls.
 */
record MqttProperties(
        @DefaultValue("0.0.0.0") String host,
        @DefaultValue("0") int port,
        @DefaultValue("30s") Duration ackWait,
        @DefaultValue("1024") int maxAckPending,
        @Nullable String jsDomain,
        @DefaultValue("5s") Duration jsApiTimeout,
        @DefaultValue("0") int streamReplicas,
        @DefaultValue("false") boolean consumerMemoryStorage,
        @DefaultValue("0s") Duration consumerInactiveThreshold,
        @DefaultValue("false") boolean rejectQos2Publish,
        @DefaultValue("false") boolean downgradeQos2Subscribe,
        @DefaultValue("0s") Duration maxKeepAlive,
        @DefaultValue("0s") Duration maxSessionExpiry,
        @DefaultValue("1000000") long maxRetainedMessages,
        @DefaultValue("1000000") long maxQueuedMessages,
        @DefaultValue("1GB") DataSize maxQueuedBytes,
        @DefaultValue("0s") Duration maxQueuedAge,
        @DefaultValue("1000000") long maxSessions,
        @DefaultValue("10000000") long maxSessionFilters,
        @DefaultValue("250000") long maxNewSessionsPerMinute,
        @Nullable String noAuthUser,
        @Nullable String user,
        @Nullable String password,
        @Nullable String token,
        @Nullable Duration authTimeout,
        @NestedConfigurationProperty NatsBrokerProperties.@Nullable Tls tls,

        @NestedConfigurationProperty AdditionalProperties.@Nullable OcspPeer ocspPeer) {

    @Override
    public String toString() {
        return "MqttProperties[host=" + host + ", port=" + port + ", user=" + user + "]";
    }
}
