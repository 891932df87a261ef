package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.message.Message;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;

/**
 * The inboxes of producers that one connection has proved to be its own. Whoever sees a stamp can copy it, but cannot tell the secret from the
 * inbox. See docs/internals/producers.md. Immutable.
 *
 * <pre>
 *   proof   SUB ….$PROOF&lt;secret&gt;
 *   reply   ….$OWN&lt;digest of the secret&gt;[more].&lt;stamp&gt;
 * </pre>
 */
final class OwnedInboxes {
    static final OwnedInboxes NONE = new OwnedInboxes(new byte[0][]);

    private static final String OWN = "$OWN";
    private static final byte[] OWN_BYTES = ReservedSubjects.ascii(OWN);
    private static final byte[] PROOF = ReservedSubjects.ascii("$PROOF");
    private static final int SECRET_LENGTH = 32;
    private static final int DIGEST_LENGTH = 18;
    private static final int STAMP_LENGTH = 33;
    private static final byte[] STAMP = ReservedSubjects.ascii("$SEQ");
    private static final byte[] FORWARDED = ReservedSubjects.ascii("$FWD");
    private static final int FLAGS_AT = 23;

    /** The digits of base64url that have the flag OPEN. */
    private static final String OPEN_FLAGS = "BDFHJLNPRTVXZbdfhjlnprtvxz13579_";

    private static final int COUNT_MAX = 64;

    private final byte[][] tokens;

    private OwnedInboxes(byte[][] tokens) {
        this.tokens = tokens;
    }

    static boolean isProof(byte[] subject) {
        int length = PROOF.length + SECRET_LENGTH;
        return subject.length > length && ReservedSubjects.startsWith(subject, subject.length - length, length, PROOF);
    }

    boolean isFull() {
        return tokens.length == COUNT_MAX;
    }

    OwnedInboxes with(byte[] proof) {
        byte[][] more = Arrays.copyOf(tokens, tokens.length + 1);
        String digest = digestOf(Arrays.copyOfRange(proof, proof.length - SECRET_LENGTH, proof.length));
        more[tokens.length] = (OWN + digest).getBytes(StandardCharsets.US_ASCII);
        return new OwnedInboxes(more);
    }

    private static String digestOf(byte[] secret) {
        try {
            return Base64.getUrlEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(secret))
                    .substring(0, DIGEST_LENGTH);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256", e);
        }
    }

    /**
     * Makes a {@linkplain #isForeign foreign} stamp an ordinary token, so that the message takes no number of the producer, and its acknowledgement is
     * not taken for the original's. A first message keeps its stamp: it may reach a stream only by being forwarded, and awaits that stream's answer.
     */
    static void cancelStamp(Message message) {
        byte[] bytes = message.buffer();
        int at = message.replyOffset() + message.replyLength() - STAMP_LENGTH;
        if (ReservedSubjects.startsWith(bytes, at, STAMP_LENGTH, STAMP)
                && OPEN_FLAGS.indexOf(bytes[at + FLAGS_AT]) < 0) {
            System.arraycopy(FORWARDED, 0, bytes, at, FORWARDED.length);
        }
    }

    /** Whether the reply subject has a stamp, and an inbox that another connection owns. Allocates nothing. */
    boolean isForeign(Message message) {
        byte[] bytes = message.buffer();
        int start = message.replyOffset();
        int end = start + message.replyLength() - STAMP_LENGTH - 1;
        if (end <= start || bytes[end + 1] != '$') {
            return false;
        }
        int at = end;
        while (at > start && bytes[at - 1] != '.') {
            at--;
        }
        for (byte[] token : tokens) {
            if (ReservedSubjects.startsWith(bytes, at, end - at, token)) {
                return false;
            }
        }
        return ReservedSubjects.startsWith(bytes, at, end - at, OWN_BYTES);
    }
}
