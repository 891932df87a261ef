package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.MqttOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.value.ConfigScalars;
import dev.natsbroker.broker.config.value.JetStreamSizes;
import dev.natsbroker.broker.config.value.Keys;
import dev.natsbroker.broker.config.value.Problems;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/** Reads one {@code mqtt} block. Not thread-safe. */
final class MqttReader {
    private static final int MAX_PACKET_IDS = 0xFFFF;

    private final Problems problems;
    private final TlsReader tls;
    private final PortLoginReader login;
    private final MqttOptions.Builder options = MqttOptions.builder();

    MqttReader(Problems problems, TlsReader tls) {
        this.problems = problems;
        this.tls = tls;
        this.login = new PortLoginReader("mqtt", problems);
    }

    MqttOptions read(ConfigValue block) {
        if (UnsupportedParts.isOff(block)) { // released versions accept "mqtt: false"
            return MqttOptions.defaults();
        }
        Map<String, ConfigValue> fields = block.mapOrNull();
        if (fields == null) {
            throw block.error("Expected mqtt to be a map, got " + block.typeName());
        }
        fields.forEach((key, value) -> problems.guard(() -> field(key, value)));
        try {
            return options.authorization(login.options()).build();
        } catch (IllegalArgumentException e) {
            throw block.error(String.valueOf(e.getMessage()));
        }
    }

    private void field(String key, ConfigValue value) {
        ListenerKeys address = new ListenerKeys(
                host -> options.host(ListenerKeys.hostOrDefault(host)),
                options::port,
                advertised -> problems.unknownField(key, value));
        if (address.read(key, value)) {
            return;
        }
        switch (key.toLowerCase(Locale.ROOT)) {
            case "tls" -> options.tls(tls.read(value));
            case "ack_wait", "ackwait" -> options.ackWait(duration("ack_wait", value));
            case "max_ack_pending", "max_pending", "max_inflight" -> options.maxAckPending(maxAckPending(value));
            case "reject_qos2_publish" -> options.rejectQos2Publish(value.bool());
            case "downgrade_qos2_subscribe" -> options.downgradeQos2Subscribe(value.bool());
            case "max_keep_alive" -> options.maxKeepAlive(duration(key, value));
            case "max_session_expiry" -> options.maxSessionExpiry(duration(key, value));
            default -> storage(key, value);
        }
    }

    private void storage(String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "js_domain" -> options.jsDomain(value.string());
            case "js_api_timeout", "api_timeout" -> options.jsApiTimeout(duration("js_api_timeout", value));
            case "stream_replicas" -> options.streamReplicas(Math.max(0, Keys.toInt(value.integer())));
            case "consumer_replicas" ->
                problems.invalidUse(key, value, "consumer replicas setting ignored in this server version");
            case "consumer_memory_storage" -> options.consumerMemoryStorage(value.bool());
            case "consumer_inactive_threshold", "consumer_auto_cleanup" ->
                options.consumerInactiveThreshold(duration("consumer_inactive_threshold", value));
            default -> limit(key, value);
        }
    }

    private void limit(String key, ConfigValue value) {
        switch (key.toLowerCase(Locale.ROOT)) {
            case "max_retained_messages" -> options.maxRetainedMessages(value.integer());
            case "max_queued_messages" -> options.maxQueuedMessages(value.integer());
            case "max_queued_bytes" -> options.maxQueuedBytes(JetStreamSizes.storage(key, value));
            case "max_queued_age" -> options.maxQueuedAge(duration(key, value));
            case "max_sessions" -> options.maxSessions(value.integer());
            case "max_session_filters" -> options.maxSessionFilters(value.integer());
            case "max_new_sessions_per_minute" -> options.maxNewSessionsPerMinute(value.integer());
            default -> login.read(key, value);
        }
    }

    private static int maxAckPending(ConfigValue value) {
        long count = value.integer();
        if (count < 0 || count > MAX_PACKET_IDS) {
            throw value.error("invalid value " + count + ", should in [0.." + MAX_PACKET_IDS + "] range");
        }
        return (int) count;
    }

    private Duration duration(String key, ConfigValue value) {
        return ConfigScalars.duration(key, value, problems);
    }
}
