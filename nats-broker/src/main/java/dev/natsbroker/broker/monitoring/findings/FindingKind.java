package dev.natsbroker.broker.monitoring.findings;

import java.util.Locale;

/** What can be wrong, in the order of display. Alert rules and scripts depend on the labels. */
public enum FindingKind {
    SERVER_NOT_READY("servers", "starting, stopping or in lame duck mode", ""),
    SERVER_OUT_OF_MEMORY("servers", "", "the JVM ran out of memory"),
    SERVER_HEAP(
            "servers",
            "95 % of the [heap budget](../operations.md#memory) is used, or 85 % of the heap after garbage collection",
            ""),
    DISK_FAILING(
            "servers",
            "files [cannot be deleted](troubleshooting.md#the-store)",
            "[test writes](../monitoring.md#vital-signs) fail, or an fsync takes 30 s"),
    DISK_SLOW("servers", "most fsyncs take over 250 ms for 15 s", ""),
    CLOCK_WRONG(
            "servers",
            "a clock differs by over 10 s from [the majority's](server.md#clock-changes)",
            "no majority agrees on the time"),
    LINK_FLAPPING(
            "servers",
            "a leaf node connection [keeps breaking](#links-that-keep-breaking)",
            "a route or gateway keeps breaking"),
    INTERNAL_ERROR("servers", "recent [refusals](refusals.md)", ""),
    SERVER_TOO_OLD("servers", "", "a server is [older than the previous release](../upgrading.md#skipping-a-release)"),
    SERVER_MISSING("servers", "", "a peer is down, or this server is [cut off](#a-server-that-is-cut-off) from it"),
    SERVER_REMOVED("servers", "a removed server still runs", ""),
    GATEWAY_MISSING("servers", "", "a peer is down, or this server is [cut off](#a-server-that-is-cut-off) from it"),
    HUB_MISSING("servers", "a leaf node connection is down", ""),
    SERVER_SLOW(
            "servers",
            "a quarter of `max_pending` is used, a link pauses publishers, or a server is late with its own heartbeats",
            ""),
    CONFIG_NOT_APPLIED(
            "servers",
            "a [change](#configuration-and-certificates) is not in effect",
            "a reload or the next start fails"),
    CONFIG_MISMATCH("servers", "a server's configuration differs from the majority's", ""),
    JETSTREAM_NOT_CLUSTERED(
            "servers", "JetStream [runs standalone](../replication.md) in a cluster", "a server is also missing"),
    META_NO_LEADER("servers", "", "no reachable meta leader, or the server lags behind"),
    META_NOT_CURRENT("servers", "", "no reachable meta leader, or the server lags behind"),
    STORE_FAILED("servers", "", "the [store has a problem](troubleshooting.md#the-store)"),
    TAKEOVER_INCOMPLETE("servers", "", "the [store has a problem](troubleshooting.md#the-store)"),
    ACCOUNT_NOT_SERVED("servers", "stored streams belong to no account with JetStream", ""),
    /** How an account learns of a problem of the system. */
    JETSTREAM_IMPAIRED("servers", "", "a server's problem affects your account"),
    DISK_SPACE("limits", "under 512 MiB or 20% free, or full within four hours", "full"),
    SERVER_STORAGE("limits", "under 20% free, or full within four hours", "messages are refused"),
    ACCOUNT_STORAGE("limits", "under 20% free, or full within four hours", "messages are refused"),
    ACCOUNT_LIMIT("limits", "80% used", "95% used"),
    CONNECTION_LIMIT("limits", "80% used", "95% used"),
    STREAM_LIMIT("limits", "80% used, with `discard: new`", "95% used"),
    CERTIFICATE_EXPIRY(
            "certificates",
            "a fifth of its lifetime is left, at most 30 days",
            "a twentieth, at most 7 days; or not valid yet"),
    CERTIFICATE_NOT_LOADED("certificates", "changed files were not reloaded", "they cannot be loaded"),
    JWT_EXPIRY(
            "certificates",
            "a fifth of its lifetime is left, at most 30 days; 30 days for an operator",
            "a twentieth, at most 7 days; 7 days for an operator"),
    STREAM_NO_LEADER("streams", "", "no leader, or most replicas are unreachable"),
    STREAM_FAILED("streams", "", "the [store has a problem](troubleshooting.md#the-store)"),
    PARTITION_MISSING("streams", "", "a [partition](#partitioned-streams) does not exist"),
    PARTITION_MISMATCH("streams", "", "partitions or mappings disagree about the count or key"),
    PARTITION_CONFLICT("streams", "", "another stream has the same name or overlapping subjects"),
    PARTITION_SKEWED(
            "streams", "a partition has received three times the others' average since partitions were last added", ""),
    REPLICAS_MISSING("streams", "fewer replicas than `num_replicas`", ""),
    REPLICA_OFFLINE("streams", "a replica is down or behind", ""),
    REPLICA_LAGGING("streams", "a replica is down or behind", ""),
    MOVE_STALLED("streams", "a move makes no progress", ""),
    MESSAGES_REFUSED("streams", "recent [refusals](refusals.md)", ""),
    SOURCE_FAILING("streams", "", "an error, or no response from the origin"),
    SOURCE_LAGGING("streams", "over 10,000 messages behind the origin", ""),
    SOURCE_MISSED("streams", "the origin recently removed messages before they were copied", ""),
    WORK_STALLED(
            "streams",
            "a consumer with clients has [completed no message](#work-that-does-not-complete) for two minutes",
            "a stream has committed nothing for 30 s"),
    SILENCE_UNKNOWN(
            "streams", "a [silenced](../monitoring.md#silencing-a-finding) kind does not exist or does not apply", ""),
    CONSUMER_MISSED(
            "consumers",
            "a consumer recently [missed messages](../monitoring.md#missed-messages)",
            "a consumer with acks missed messages in the last minute because of `max_msgs`, `max_bytes` or `max_age`"),
    CONSUMER_PARTIAL("consumers", "", "a consumer is missing in some partitions"),
    STREAM_RETIRED(
            "consumers",
            "a client waits on a [retired stream](../partitions.md#the-retired-stream), and reads no partition",
            "the partitions have also received messages"),
    CONSUMER_FAILING(
            "consumers",
            "half of the recent messages failed permanently",
            "the last 10 failed permanently; or 10 retries failed, and nothing succeeded for a minute"),
    CONSUMER_NO_CLIENT(
            "consumers",
            "a client that may be a [batch job](#batch-jobs-and-retries) has paused",
            "a backlog, but no client for 30 s"),
    CONSUMER_STALLED(
            "consumers",
            "delayed retries fill `max_ack_pending`",
            "`max_ack_pending` is reached and no acks arrive, or [withheld messages](security.md#denied-messages-of-a-consumer) block the consumer"),
    CONSUMER_REDELIVERING(
            "consumers",
            "a message is unacknowledged after 10 deliveries, and `max_deliver` is unset or above 20",
            "unlimited redeliveries without acks"),
    CONSUMER_BEHIND("consumers", "a backlog of 100 or more has grown for a minute", ""),
    CONSUMER_GAVE_UP("consumers", "messages reached `max_deliver` without a dead letter", ""),
    JOBS_UNCLAIMED("consumers", "no consumer matches some jobs of a work queue", ""),
    MQTT_QUEUE_FULL("consumers", "an MQTT [queue](../mqtt.md#queues) recently dropped messages", ""),
    DEAD_LETTERS_NOT_STORED("consumers", "", "dead letters cannot be stored"),
    DEAD_LETTERS("dead-letters", "a stream holds dead letters", ""),
    CLIENT_SLOW(
            "connections",
            "a quarter of `max_pending` is used, a link pauses publishers, or a server is late with its own heartbeats",
            ""),
    CLIENT_DROPPED("connections", "recent [refusals](refusals.md)", ""),
    PAYLOAD_TOO_LARGE("connections", "recent [refusals](refusals.md)", ""),
    PERMISSION_DENIED("connections", "recent [refusals](refusals.md)", ""),
    REQUESTS_REFUSED("connections", "recent [refusals](refusals.md)", ""),
    CONNECTIONS_REFUSED(
            "connections", "recent [refusals](refusals.md)", "accepting fails, usually for lack of file descriptors"),
    HANDSHAKES_FAILING("connections", "recent [refusals](refusals.md)", ""),
    LOGINS_FAILING("connections", "recent [refusals](refusals.md)", ""),
    AUTH_CALLOUT_FAILING("connections", "recent [refusals](refusals.md)", "no auth callout service is running"),
    ACCOUNT_UNAVAILABLE("connections", "recent [refusals](refusals.md)", ""),
    LEAF_NODE_LOST("connections", "a leaf node connection is down", ""),
    NOT_CHECKED("servers", "", "");

    private final String topic;
    private final String warningIf;
    private final String problemIf;

    /** The two conditions are cells of docs/reference/findings.md; empty if the kind never has that severity. */
    FindingKind(String topic, String warningIf, String problemIf) {
        this.topic = topic;
        this.warningIf = warningIf;
        this.problemIf = problemIf;
    }

    /** Its name in pages and meters. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The heading under which it is shown. */
    public String topic() {
        return topic;
    }

    String warningIf() {
        return warningIf;
    }

    String problemIf() {
        return problemIf;
    }
}
