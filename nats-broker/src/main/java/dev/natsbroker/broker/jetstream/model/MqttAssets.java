package dev.natsbroker.broker.jetstream.model;

import java.util.regex.Pattern;

/** The names by which JetStream recognizes the streams and consumers of MQTT, which any server, release or nats-server may have created. */
public final class MqttAssets {
    /** The stream of session records. */
    public static final String SESSIONS = "$MQTT_sess";

    /** The stream of QoS 1 and 2 messages. */
    public static final String MESSAGES = "$MQTT_msgs";

    private static final String DELIVER_PREFIX = "$MQTT.sub.";
    private static final Pattern SHARED = Pattern.compile("share_[0-9A-Za-z]{22}");

    private MqttAssets() {}

    /** Whether a consumer is that of a session or a shared subscription, and not an application's. */
    public static boolean isQueue(String stream, ConsumerConfig consumer) {
        return stream.equals(MESSAGES)
                && (consumer.deliverSubject().startsWith(DELIVER_PREFIX)
                        || SHARED.matcher(consumer.durableName()).matches());
    }
}
