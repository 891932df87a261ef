package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.UserLimits;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.message.EncodedMessages;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.ServerHeaders;

/**
 * How large a message one side of a leaf node connection accepts. Sender and receiver apply the same rule.
 *
 * @param bytes for headers and payload: the smallest {@code max_payload} of the server, the account and the user
 * @param encodedBytes for {@link EncodedMessages}, which may exceed the limit of the server, but not that of the account or the user
 * @param hasAllowance whether what servers add to a message may exceed it; not so for nats-server
 */
record PayloadLimit(int bytes, int encodedBytes, boolean hasAllowance) {
    /** A leaf node of nats-server names no limit, and may have any. */
    static final PayloadLimit UNKNOWN = exactly(Integer.MAX_VALUE);

    private static final String BYTES_FIELD = "max_payload";
    private static final String ENCODED_FIELD = "max_encoded_payload";
    private static final String ALLOWANCE_FIELD = "payload_allowance";
    private static final int ALLOWANCE_MIN = 8 << 10;

    /**
     * The limit of this server's side.
     *
     * @param ofLogin the smaller limit of the account and the user; negative for none
     */
    static PayloadLimit own(int ofServer, int ofLogin) {
        return new PayloadLimit(
                UserLimits.smaller(ofServer, ofLogin), UserLimits.smaller(largest(ofServer), ofLogin), true);
    }

    /** A limit that nothing may exceed. */
    static PayloadLimit exactly(int bytes) {
        return new PayloadLimit(bytes, bytes, false);
    }

    /** The limit in an INFO or CONNECT. */
    static PayloadLimit in(PeerHandshake said) {
        int named = said.number(BYTES_FIELD);
        if (isAnnouncedIn(said)) {
            return new PayloadLimit(Math.max(0, named), said.number(ENCODED_FIELD), true);
        }
        return named > 0 ? exactly(named) : UNKNOWN;
    }

    /** Whether the handshake has the exact limit of the connection. */
    static boolean isAnnouncedIn(PeerHandshake said) {
        return said.is(ALLOWANCE_FIELD);
    }

    PeerHandshake addTo(PeerHandshake handshake) {
        return handshake
                .with(BYTES_FIELD, bytes)
                .with(ENCODED_FIELD, encodedBytes)
                .with(ALLOWANCE_FIELD, hasAllowance);
    }

    boolean accepts(Message message) {
        int size = message.bodyLength();
        if (size <= bytes || !hasAllowance) {
            return size <= bytes;
        }
        if (size <= encodedBytes && isEncoded(message)) {
            return true;
        }
        int added = ServerHeaders.lengthIn(message.buffer(), message.bodyOffset(), message.headersLength());
        return size - Math.min(added, allowance(bytes)) <= bytes;
    }

    private static boolean isEncoded(Message message) {
        int headers = message.headersLength();
        return !message.hasReply()
                && EncodedMessages.isOne(
                        message.buffer(), message.bodyOffset() + headers, message.bodyLength() - headers);
    }

    /** It grows with the limit, so that a small limit of an account stays small. */
    private static int allowance(int bytes) {
        return Math.min(Math.max(bytes, ALLOWANCE_MIN), ServerHeaders.LENGTH_MAX);
    }

    /** The largest message that a server with this {@code max_payload} accepts: one with all added headers, in base64. */
    static int largest(int ofServer) {
        return EncodedMessages.sizeMax((long) ofServer + allowance(ofServer));
    }

    /** Why it does not accept {@code message}. */
    String exceededBy(Message message) {
        return "message of " + message.bodyLength() + " bytes exceeds the max_payload of " + bytes
                + " on a leaf node connection";
    }
}
