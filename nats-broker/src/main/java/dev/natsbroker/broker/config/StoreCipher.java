package dev.natsbroker.broker.config;

/** The cipher that encrypts JetStream's files ({@code jetstream.cipher} in the configuration). */
public enum StoreCipher {
    /** ChaCha20-Poly1305. */
    CHACHA("ChaCha20-Poly1305"),
    /** AES-256-GCM. */
    AES("AES-GCM");

    private final String text;

    StoreCipher(String text) {
        this.text = text;
    }

    /** The name in the log. */
    public String text() {
        return text;
    }
}
