package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.ConfigEntry;
import dev.natsbroker.broker.config.option.Option;
import dev.natsbroker.broker.config.option.OptionBlock;
import dev.natsbroker.broker.config.option.OptionRange;
import dev.natsbroker.broker.config.option.OptionType;
import dev.natsbroker.broker.config.option.OptionValues;
import dev.natsbroker.broker.config.value.UnsupportedParts;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The options of the {@code mqtt} block. */
public final class MqttKeys {

    static final OptionBlock TOP = new OptionBlock();

    private static final OptionBlock BLOCK = TOP.block("mqtt")
            .label("MQTT")
            .expecting("Expected mqtt to be a map, got {type}")
            .replacing()
            .readBy(MqttKeys::read);
    private static final int TWO_BYTES_MAX = 0xFFFF;
    private static final long FOUR_BYTES_MAX = 0xFFFF_FFFFL;

    public static final Option<String> HOST = ListenerKeys.host(BLOCK, ListenerKeys.HOST);
    public static final Option<Integer> PORT = ListenerKeys.port(BLOCK, HOST, "MQTT port, usually 1883");
    public static final Option<@Nullable TlsOptions> TLS = BLOCK.optional(ListenerKeys.TLS_FOR_CLIENTS, "tls")
            .fixed("MQTT TLSMap", MqttKeys::mapsCertificates)
            .reloadText("yes, except `verify_and_map`")
            .doc("a [`tls` block](#tls). The handshake always comes first");
    static final PortLoginKeys LOGIN = new PortLoginKeys(BLOCK, "mqtt");
    public static final Option<Duration> ACK_WAIT = BLOCK.duration(Duration.ofSeconds(30), "ack_wait", "ackwait")
            .range(OptionRange.notNegative("ack wait must be a positive value"))
            .zeroIsDefault()
            .reloads()
            .doc(
                    "time after which an unacknowledged message is resent to an MQTT 3.1.1 client; in a shared subscription, after which a message of a failed server goes to another member");
    public static final Option<Integer> MAX_ACK_PENDING = BLOCK.option(
                    OptionType.INTEGER.inFile(MqttKeys::maxAckPending),
                    1024,
                    "max_ack_pending",
                    "max_pending",
                    "max_inflight")
            .range(OptionRange.upTo(TWO_BYTES_MAX))
            .zeroIsDefault()
            .reloads()
            .doc("maximum unacknowledged messages of a session, up to 65535");
    public static final Option<@Nullable String> JS_DOMAIN =
            BLOCK.text("js_domain").doc("JetStream domain that stores sessions and messages", "the server's");
    public static final Option<Duration> JS_API_TIMEOUT = BLOCK.duration(
                    Duration.ofSeconds(5), "js_api_timeout", "api_timeout")
            .range(OptionRange.notNegative("JS API timeout must be a positive value"))
            .zeroIsDefault()
            .doc("timeout of requests to JetStream");
    public static final Option<Integer> STREAM_REPLICAS = BLOCK.option(
                    OptionType.INTEGER.inFile(entry -> Math.max(0, entry.intValue())), 0, "stream_replicas")
            .range(OptionRange.upTo(5))
            .reloads()
            .doc("replicas of the MQTT streams when they are created; 0 to derive them from the size of the cluster");
    public static final Option<Boolean> CONSUMER_MEMORY_STORAGE = BLOCK.flag("consumer_memory_storage")
            .reloads()
            .doc("whether the consumers of sessions keep their state in memory");
    public static final Option<Duration> CONSUMER_INACTIVE_THRESHOLD = BLOCK.duration(
                    Duration.ZERO, "consumer_inactive_threshold", "consumer_auto_cleanup")
            .range(OptionRange.notNegative(
                    "mqtt consumer_inactive_threshold is negative: use a positive duration, or 0 for never"))
            .reloads()
            .doc("time after which the consumer of a disconnected session is deleted", "never");
    public static final Option<Boolean> REJECT_QOS2_PUBLISH =
            BLOCK.flag("reject_qos2_publish").doc("whether to disconnect a client that publishes with QoS 2");
    public static final Option<Boolean> DOWNGRADE_QOS2_SUBSCRIBE =
            BLOCK.flag("downgrade_qos2_subscribe").doc("whether to grant QoS 1 to a subscription that asks for QoS 2");
    public static final Option<Duration> MAX_KEEP_ALIVE = BLOCK.duration(Duration.ZERO, "max_keep_alive")
            .range(OptionRange.wholeSecondsUpTo(TWO_BYTES_MAX))
            .doc("longest keep alive of an MQTT 5 client, in whole seconds up to 65535", "no limit");
    public static final Option<Duration> MAX_SESSION_EXPIRY = BLOCK.duration(Duration.ZERO, "max_session_expiry")
            .range(OptionRange.wholeSecondsUpTo(FOUR_BYTES_MAX))
            .doc("longest time that a disconnected session is kept, in whole seconds", "no limit");
    public static final Option<Long> MAX_RETAINED_MESSAGES = BLOCK.option(
                    OptionType.LONG, 1_000_000L, "max_retained_messages")
            .range(OptionRange.limit())
            .doc("maximum retained messages of each account, applied when their stream is created; -1 for no limit");
    public static final Option<Long> MAX_QUEUED_MESSAGES = BLOCK.option(
                    OptionType.LONG, 1_000_000L, "max_queued_messages")
            .range(OptionRange.limit())
            .reloads()
            .doc(
                    "maximum messages that [wait for one session](../mqtt.md#queues) or shared subscription, beyond which the oldest are dropped; -1 for no limit");
    public static final Option<Long> MAX_QUEUED_BYTES = BLOCK.option(OptionType.STORAGE, 1L << 30, "max_queued_bytes")
            .range(OptionRange.limit())
            .reloads()
            .doc("maximum stored size of the messages that wait for one session; -1 for no limit");
    public static final Option<Duration> MAX_QUEUED_AGE = BLOCK.duration(Duration.ZERO, "max_queued_age")
            .range(OptionRange.wholeSecondsUpTo(FOUR_BYTES_MAX))
            .reloads()
            .doc("maximum age of the messages that wait for one session, in whole seconds", "no limit");
    public static final Option<Long> MAX_SESSIONS = BLOCK.option(OptionType.LONG, 1_000_000L, "max_sessions")
            .range(OptionRange.limit())
            .reloads()
            .doc("maximum [persistent sessions](../mqtt.md#limits-of-an-account) of each account; -1 for no limit");
    public static final Option<Long> MAX_SESSION_FILTERS = BLOCK.option(
                    OptionType.LONG, 10_000_000L, "max_session_filters")
            .range(OptionRange.limit())
            .reloads()
            .doc("maximum topic filters of all persistent sessions of each account; -1 for no limit");
    public static final Option<Long> MAX_NEW_SESSIONS_PER_MINUTE = BLOCK.option(
                    OptionType.LONG, 250_000L, "max_new_sessions_per_minute")
            .range(OptionRange.limit())
            .reloads()
            .doc("maximum new persistent sessions of each account on one server in a minute; -1 for no limit");

    static {
        String warning = "consumer replicas setting ignored in this server version";
        BLOCK.ignored(entry -> entry.problems().invalidUse(entry.key(), entry.value(), warning), "consumer_replicas");
    }

    private MqttKeys() {}

    private static void read(ConfigEntry block) {
        if (UnsupportedParts.isOff(block.value())) { // released versions accept "mqtt: false"
            BLOCK.reset(block.values());
        } else {
            BLOCK.readInto(block);
        }
    }

    private static boolean mapsCertificates(OptionValues values) {
        TlsOptions tls = values.get(TLS);
        return tls != null && tls.verifyAndMap();
    }

    private static int maxAckPending(ConfigEntry entry) {
        if (entry.longValue() < 0 || entry.longValue() > TWO_BYTES_MAX) {
            throw entry.unexpected("invalid value {value}, should in [0.." + TWO_BYTES_MAX + "] range");
        }
        return entry.intValue();
    }
}
