package dev.natsbroker.broker.config;

import org.jspecify.annotations.Nullable;

/**
 * The encryption of JetStream's files at rest.
 *
 * @param key the secret from which the keys are derived; null for no encryption
 * @param previousKey the secret that {@code key} replaces; null for none
 * @param cipher the cipher; null keeps that of the store, and means AES for a store that has none
 */
public record EncryptionOptions(
        @Nullable String key,
        @Nullable String previousKey,
        @Nullable StoreCipher cipher) {
    /** No encryption. */
    public static final EncryptionOptions NONE = new EncryptionOptions(null, null, null);

    /** Takes an empty secret for none, as nats-server does. */
    public EncryptionOptions {
        key = key == null || key.isEmpty() ? null : key;
        previousKey = previousKey == null || previousKey.isEmpty() ? null : previousKey;
    }

    /** Describes the options without their secrets. */
    @Override
    public String toString() {
        return "EncryptionOptions[enabled=" + (key != null) + ", cipher=" + cipher + "]";
    }
}
