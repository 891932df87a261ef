package dev.natsbroker.spring.callout.oidc;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Looks up token claims and expands <code>{claim}</code> placeholders. */
final class ClaimText {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]+)}");

    /** A claim may hold user-chosen input, so it must never expand to more than one literal subject token. */
    private static final Pattern TOKEN = Pattern.compile("[^\\s.*>]+");

    private ClaimText() {}

    /**
     * Thrown when a claim is missing or has an unusable value.
     *
     * <p>The message omits the value, because it is written to the server log.
     */
    static final class UnusableClaimException extends Exception {
        private static final long serialVersionUID = 1L;

        UnusableClaimException(String message) {
            super(message);
        }
    }

    /** The claim with this name, or with this path such as {@code realm_access.roles}; null if there is none. */
    static @Nullable Object claim(Map<String, Object> claims, String name) {
        Object value = claims.get(name);
        if (value != null) {
            return value;
        }
        int dot = name.indexOf('.');
        return dot > 0 && claims.get(name.substring(0, dot)) instanceof Map<?, ?> inner
                ? claim(strings(inner), name.substring(dot + 1))
                : null;
    }

    @SuppressWarnings("unchecked") // JSON keys are always strings
    private static Map<String, Object> strings(Map<?, ?> object) {
        return (Map<String, Object>) object;
    }

    /** Replaces each placeholder in {@code text} with a sample value, so that the rest can be validated. */
    static String example(String text) {
        return PLACEHOLDER.matcher(text).replaceAll("x");
    }

    /** Replaces the placeholders in {@code text} with the values of their claims. */
    static String fill(String text, Map<String, Object> claims) throws UnusableClaimException {
        Matcher placeholder = PLACEHOLDER.matcher(text);
        StringBuilder filled = new StringBuilder();
        while (placeholder.find()) {
            String name = placeholder.group(1);
            Object value = claim(claims, name);
            if (value == null) {
                throw new UnusableClaimException("the token has no claim '" + name + "'");
            }
            if (!(value instanceof String || value instanceof Number)
                    || !TOKEN.matcher(value.toString()).matches()) {
                throw new UnusableClaimException(
                        "claim '" + name
                                + "' of the token cannot be a part of a subject or an account: it must be a string without spaces, dots, * and >");
            }
            placeholder.appendReplacement(filled, Matcher.quoteReplacement(value.toString()));
        }
        return placeholder.appendTail(filled).toString();
    }
}
