package dev.natsbroker.broker.config;

/** The cipher that encrypts JetStream's files ({@code jetstream.cipher} in the configuration). */
public enum StoreCipher {
    /** ChaCha20-Poly1305. */
    CHACHA,
    /** AES-256-GCM. */
    AES
}
