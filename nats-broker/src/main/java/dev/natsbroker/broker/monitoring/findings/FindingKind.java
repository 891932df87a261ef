package dev.natsbroker.broker.monitoring.findings;

import java.util.Locale;

/** What can be wrong, in the order of display. Alert rules and scripts depend on the labels. */
public enum FindingKind {
    SERVER_NOT_READY("servers"),
    SERVER_OUT_OF_MEMORY("servers"),
    SERVER_HEAP("servers"),
    DISK_FAILING("servers"),
    DISK_SLOW("servers"),
    CLOCK_WRONG("servers"),
    LINK_FLAPPING("servers"),
    INTERNAL_ERROR("servers"),
    SERVER_TOO_OLD("servers"),
    SERVER_MISSING("servers"),
    SERVER_REMOVED("servers"),
    GATEWAY_MISSING("servers"),
    HUB_MISSING("servers"),
    SERVER_SLOW("servers"),
    CONFIG_NOT_APPLIED("servers"),
    CONFIG_MISMATCH("servers"),
    JETSTREAM_NOT_CLUSTERED("servers"),
    META_NO_LEADER("servers"),
    META_NOT_CURRENT("servers"),
    STORE_FAILED("servers"),
    TAKEOVER_INCOMPLETE("servers"),
    ACCOUNT_NOT_SERVED("servers"),
    /** How an account learns of a problem of the system. */
    JETSTREAM_IMPAIRED("servers"),
    DISK_SPACE("limits"),
    SERVER_STORAGE("limits"),
    ACCOUNT_STORAGE("limits"),
    ACCOUNT_LIMIT("limits"),
    CONNECTION_LIMIT("limits"),
    STREAM_LIMIT("limits"),
    CERTIFICATE_EXPIRY("certificates"),
    CERTIFICATE_NOT_LOADED("certificates"),
    JWT_EXPIRY("certificates"),
    STREAM_NO_LEADER("streams"),
    STREAM_FAILED("streams"),
    PARTITION_MISSING("streams"),
    PARTITION_MISMATCH("streams"),
    PARTITION_CONFLICT("streams"),
    PARTITION_SKEWED("streams"),
    REPLICAS_MISSING("streams"),
    REPLICA_OFFLINE("streams"),
    REPLICA_LAGGING("streams"),
    MOVE_STALLED("streams"),
    MESSAGES_REFUSED("streams"),
    SOURCE_FAILING("streams"),
    SOURCE_LAGGING("streams"),
    SOURCE_MISSED("streams"),
    WORK_STALLED("streams"),
    SILENCE_UNKNOWN("streams"),
    CONSUMER_MISSED("consumers"),
    CONSUMER_PARTIAL("consumers"),
    STREAM_RETIRED("consumers"),
    CONSUMER_FAILING("consumers"),
    CONSUMER_NO_CLIENT("consumers"),
    CONSUMER_STALLED("consumers"),
    CONSUMER_REDELIVERING("consumers"),
    CONSUMER_BEHIND("consumers"),
    CONSUMER_GAVE_UP("consumers"),
    JOBS_UNCLAIMED("consumers"),
    MQTT_QUEUE_FULL("consumers"),
    DEAD_LETTERS_NOT_STORED("consumers"),
    DEAD_LETTERS("dead-letters"),
    CLIENT_SLOW("connections"),
    CLIENT_DROPPED("connections"),
    PAYLOAD_TOO_LARGE("connections"),
    PERMISSION_DENIED("connections"),
    REQUESTS_REFUSED("connections"),
    CONNECTIONS_REFUSED("connections"),
    HANDSHAKES_FAILING("connections"),
    LOGINS_FAILING("connections"),
    AUTH_CALLOUT_FAILING("connections"),
    ACCOUNT_UNAVAILABLE("connections"),
    LEAF_NODE_LOST("connections"),
    NOT_CHECKED("servers");

    private final String topic;

    FindingKind(String topic) {
        this.topic = topic;
    }

    /** Its name in pages and meters. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The heading under which it is shown. */
    public String topic() {
        return topic;
    }
}
