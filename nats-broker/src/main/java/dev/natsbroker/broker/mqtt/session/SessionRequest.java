package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.config.MqttOptions;
import org.jspecify.annotations.Nullable;

/**
 * What a CONNECT says about its session.
 *
 * @param window the most QoS 1 and 2 messages in flight to the client
 * @param groupWindow the most of them from one shared subscription
 * @param resends whether they are sent again after {@code ack_wait}, which version 5 forbids
 */
public record SessionRequest(
        String clientId,
        boolean cleanStart,
        long expirySeconds,
        @Nullable Will will,
        int window,
        int groupWindow,
        boolean resends) {

    /** The expiry of a session that is kept for ever. */
    public static final long NEVER_EXPIRES = 0xffff_ffffL;

    /** The expiry within {@code max_session_expiry}. */
    public static long grantedExpiry(long requestedSeconds, MqttOptions options) {
        return options.maxSessionExpiry().isZero()
                ? requestedSeconds
                : Math.min(requestedSeconds, options.maxSessionExpiry().toSeconds());
    }
}
