package dev.natsbroker.spring.client.wire;

import io.nats.client.Connection;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.UUID;

/**
 * An inbox that no other connection can name with a stamp, so that nobody publishes in a producer's place. See docs/internals/producers.md.
 *
 * @param proof the subject to subscribe to, on each connection and before the first publish
 */
public record OwnedInbox(String subject, String proof) {
    private static final int DIGEST_LENGTH = 18;

    public static OwnedInbox of(Connection connection) {
        String usual = connection.createInbox();
        String secret = UUID.randomUUID().toString().replace("-", "");
        String subject = usual.substring(0, usual.lastIndexOf('.') + 1) + "$OWN" + digestOf(secret);
        return new OwnedInbox(subject, subject + ".$PROOF" + secret);
    }

    private static String digestOf(String secret) {
        try {
            return Base64.getUrlEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(Ascii.bytes(secret)))
                    .substring(0, DIGEST_LENGTH);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JVM has SHA-256", e);
        }
    }
}
