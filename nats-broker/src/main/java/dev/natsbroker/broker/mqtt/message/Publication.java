package dev.natsbroker.broker.mqtt.message;

import java.util.concurrent.TimeUnit;

/**
 * An application message, in the form that it has in NATS.
 *
 * @param headers the lines of {@link MqttHeaders} and {@link MessageProperties}
 */
@SuppressWarnings("ArrayRecordComponent") // only carries the array, never compared
public record Publication(String subject, int qos, String headers, byte[] payload) {

    /** What {@link #secondsLeft} returns for a message without an expiry. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The heap that a waiting message takes beside its bytes, approximately. */
    private static final int OVERHEAD_BYTES = 256;

    /** Whether it was published with the retain flag. */
    public boolean hasRetainFlag() {
        return MqttHeaders.value(headers, MqttHeaders.RETAIN) != null;
    }

    /** Whether the client with this hash has published it. */
    public boolean isFrom(String clientHash) {
        return clientHash.equals(MqttHeaders.value(headers, MqttHeaders.CLIENT));
    }

    /** A copy with further header lines. */
    public Publication with(String lines) {
        return new Publication(subject, qos, headers + lines, payload);
    }

    /** The message with an expiry that begins now. An expiry of 0 lasts a second, so that it still reaches the connected subscribers. */
    public Publication expiringIn(long seconds, long nowMillis) {
        return seconds == NEVER
                ? this
                : with(MqttHeaders.line(
                        MqttHeaders.EXPIRES, nowMillis + TimeUnit.SECONDS.toMillis(Math.max(1, seconds))));
    }

    /** Whether it has an expiry. */
    public boolean expires() {
        return MqttHeaders.value(headers, MqttHeaders.EXPIRES) != null;
    }

    /** The seconds until it expires, rounded up; 0 if it has expired. */
    public long secondsLeft(long nowMillis) {
        long expires = MqttHeaders.number(headers, MqttHeaders.EXPIRES);
        return expires < 0 ? NEVER : Math.max(0, -Math.floorDiv(nowMillis - expires, 1000));
    }

    /** The memory that it takes. */
    public int memoryBytes() {
        return OVERHEAD_BYTES + subject.length() + headers.length() + payload.length;
    }
}
