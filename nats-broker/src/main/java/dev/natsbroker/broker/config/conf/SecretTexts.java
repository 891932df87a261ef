package dev.natsbroker.broker.config.conf;

import dev.natsbroker.broker.text.UrlSecrets;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** What an error message must not quote. */
final class SecretTexts {
    /** The key under which the value of an environment variable is parsed. */
    static final String ENVIRONMENT_KEY = "pk";

    private static final Set<String> KEYS = Set.of(
            "pass",
            "password",
            "token",
            "key",
            "ek",
            "encryption_key",
            "prev_key",
            "prev_ek",
            "prev_encryption_key",
            "nkey",
            "seed",
            ENVIRONMENT_KEY);

    private SecretTexts() {}

    static boolean isKeyOfSecret(String key) {
        return KEYS.contains(key.toLowerCase(Locale.ROOT));
    }

    /** A secret that begins with {@code $} reads as a variable, also under a key that the user has made up. */
    static boolean mayShowVariable(String key, String name) {
        return !isKeyOfSecret(key) && name.matches("[A-Z][A-Z0-9_]*");
    }

    /** Hides credentials in URLs, and the seed of an NKey that stands where a public key belongs. */
    static String hide(String message) {
        return Pattern.compile("S[OAUNCX][A-Z2-7]{56}")
                .matcher(UrlSecrets.hide(message))
                .replaceAll("[an NKey's seed]");
    }
}
