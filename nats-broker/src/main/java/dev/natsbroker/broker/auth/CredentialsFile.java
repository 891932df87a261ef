package dev.natsbroker.broker.auth;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A credentials file for operator mode: the user's JWT, and the seed that proves its ownership.
 *
 * @param jwt the JWT
 * @param seed the seed of the user's NKey
 */
public record CredentialsFile(String jwt, String seed) {
    private static final Pattern BLOCK = Pattern.compile("-{3,}BEGIN [^-]*-{3,}\\s*(\\S+)\\s*-{3,}END [^-]*-{3,}");

    /**
     * Parses a credentials file.
     *
     * @throws IllegalArgumentException if the text is not a credentials file
     */
    public static CredentialsFile parse(String text) {
        Matcher blocks = BLOCK.matcher(text);
        String jwt = blocks.find() ? blocks.group(1) : "";
        String seed = blocks.find() ? blocks.group(1) : "";
        if (!seed.startsWith("SU")) {
            throw new IllegalArgumentException("is not a credentials file: expected a user JWT followed by a seed");
        }
        return new CredentialsFile(jwt, seed);
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return "CredentialsFile";
    }
}
