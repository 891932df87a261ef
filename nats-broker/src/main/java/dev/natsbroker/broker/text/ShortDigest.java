package dev.natsbroker.broker.text;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** nats-server's short names for longer texts, which all servers must compute alike. */
public final class ShortDigest {
    private static final String LETTERS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";

    private ShortDigest() {}

    /** The first bytes of the SHA-256, each as one of 62 letters and digits. */
    public static String of(String text, int length) {
        byte[] digest;
        try {
            digest = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JDK has no SHA-256", e);
        }
        StringBuilder name = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            name.append(LETTERS.charAt((digest[i] & 0xFF) % LETTERS.length()));
        }
        return name.toString();
    }
}
