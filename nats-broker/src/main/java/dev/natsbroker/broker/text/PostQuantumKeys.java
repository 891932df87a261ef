package dev.natsbroker.broker.text;

/** Recognizes nats-server's post-quantum keys and their ids, so that a refusal can say what they are. */
public final class PostQuantumKeys {
    public static final String REFUSAL =
            "post-quantum keys and JWTs (ML-DSA, X-Wing) are not supported by this version: use Ed25519 keys";

    private static final String ROLES = "OAUNCX";

    private PostQuantumKeys() {}

    /** In an Ed25519 or curve key, one of A to D follows the letter of the role. */
    public static boolean isKey(String text) {
        return text.startsWith("PQ", 1) && ROLES.indexOf(text.charAt(0)) >= 0;
    }
}
