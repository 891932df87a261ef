package dev.natsbroker.broker.config;

import org.jspecify.annotations.Nullable;

/**
 * The encryption of JetStream's files at rest.
 *
 * @param key the secret from which the keys are derived; null for no encryption
 * @param previousKey the secret that {@code key} replaces; null for none
 * @param cipher the cipher; null for the default
 */
public record EncryptionOptions(
        @Nullable String key,
        @Nullable String previousKey,
        @Nullable StoreCipher cipher) {
    /** No encryption. */
    public static final EncryptionOptions NONE = new EncryptionOptions(null, null, null);

    /** Describes the options without their secrets. */
    @Override
    public String toString() {
        return "EncryptionOptions[enabled=" + (key != null) + ", cipher=" + cipher + "]";
    }
}
