package dev.natsbroker.broker.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.jspecify.annotations.Nullable;

/** A configured password or token: plain text, or a bcrypt hash ({@code $2a$}, {@code $2b$}, {@code $2x$}, {@code $2y$}). */
public final class Password {
    private static final Pattern BCRYPT = Pattern.compile("\\$2[abxy]\\$\\d{2}\\$.*", Pattern.DOTALL);

    private static final Pattern WELL_FORMED = Pattern.compile(".{7}[./A-Za-z0-9]{53}");
    private static final String ALPHABET = "./ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int SALT_END = 28;

    private final byte[] stored;
    private final boolean hashed;

    /**
     * Creates a password from its configured form.
     *
     * @param stored as configured; null is the empty password
     */
    public Password(@Nullable String stored) {
        String text = stored == null ? "" : stored;
        this.hashed = BCRYPT.matcher(text).matches();
        this.stored = text.getBytes(StandardCharsets.UTF_8);
    }

    /** The password or hash as it is configured; empty for none. */
    String configured() {
        return new String(stored, StandardCharsets.UTF_8);
    }

    boolean isEmpty() {
        return stored.length == 0;
    }

    /** Whether a check takes milliseconds and must be kept off the event loops. */
    public boolean isExpensive() {
        return hashed;
    }

    /** Compares in constant time; null is the empty password. */
    public boolean matches(@Nullable String given) {
        byte[] password = bytesOf(given);
        return hashed ? matchesHash(password) : MessageDigest.isEqual(stored, password);
    }

    /** A fast digest of an offered password, salted with the hash, which no peer knows. */
    byte[] digestOf(@Nullable String given) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(stored);
            return digest.digest(bytesOf(given));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static byte[] bytesOf(@Nullable String given) {
        return given == null ? new byte[0] : given.getBytes(StandardCharsets.UTF_8);
    }

    private boolean matchesHash(byte[] password) {
        StringBuilder hash = new StringBuilder(configured());
        if (!WELL_FORMED.matcher(hash).matches()) {
            return false;
        }
        // The library compares texts, and some generators set the four bits of the salt's last character that mean
        // nothing.
        hash.setCharAt(SALT_END, ALPHABET.charAt(ALPHABET.indexOf(hash.charAt(SALT_END)) & 0x30));
        BouncyCastle.avoidNativeCode();
        try {
            return OpenBSDBCrypt.checkPassword(hash.toString(), password);
        } catch (IllegalArgumentException costOutOfRange) {
            return false;
        }
    }
}
