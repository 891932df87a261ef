package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.ServerHeaders;
import dev.natsbroker.broker.message.SizeNotice;

/**
 * How large a message one side of a leaf node connection accepts. Sender and receiver apply the same rule.
 *
 * @param bytes for headers and payload: the smallest {@code max_payload} of the server, the account and the user
 * @param hasAllowance whether what servers add to a message may exceed it; not so for nats-server and 0.4.0
 */
record PayloadLimit(int bytes, boolean hasAllowance) {
    private static final String BYTES_FIELD = "max_payload";
    private static final String ALLOWANCE_FIELD = "payload_allowance";
    private static final int ALLOWANCE_MIN = 8 << 10;

    /** The limit of this server's side. */
    static PayloadLimit own(int bytes) {
        return new PayloadLimit(bytes, true);
    }

    /** The limit in an INFO or CONNECT. A nats-server that is the leaf node names none, and is then taken to have {@code assumed}. */
    static PayloadLimit in(PeerHandshake said, int assumed) {
        int named = said.number(BYTES_FIELD);
        boolean hasAllowance = isAnnouncedIn(said);
        return new PayloadLimit(named > 0 || hasAllowance ? Math.max(0, named) : assumed, hasAllowance);
    }

    /** Whether the handshake has the exact limit of the connection. */
    static boolean isAnnouncedIn(PeerHandshake said) {
        return said.is(ALLOWANCE_FIELD);
    }

    PeerHandshake addTo(PeerHandshake handshake) {
        return handshake.with(BYTES_FIELD, bytes).with(ALLOWANCE_FIELD, hasAllowance);
    }

    boolean accepts(Message message) {
        int size = message.bodyLength();
        if (size <= bytes || !hasAllowance) {
            return size <= bytes;
        }
        if (SizeNotice.isEncodedMessage(message)) {
            return size <= largest();
        }
        int added = ServerHeaders.lengthIn(message.buffer(), message.bodyOffset(), message.headersLength());
        return size - Math.min(added, allowance()) <= bytes;
    }

    /** It grows with the limit, so that a small limit of an account stays small. */
    private int allowance() {
        return Math.min(Math.max(bytes, ALLOWANCE_MIN), ServerHeaders.LENGTH_MAX);
    }

    /** The largest message that the allowance admits: one with all added headers in base64, and the rest of its response. */
    int largest() {
        return (int) Math.min(Integer.MAX_VALUE, ((long) bytes + allowance()) * 4 / 3 + ALLOWANCE_MIN);
    }

    /** Why it does not accept {@code message}. */
    String exceededBy(Message message) {
        return "message of " + message.bodyLength() + " bytes exceeds the max_payload of " + bytes
                + " on a leaf node connection";
    }
}
