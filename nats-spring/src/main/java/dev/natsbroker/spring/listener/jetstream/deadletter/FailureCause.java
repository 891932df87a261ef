package dev.natsbroker.spring.listener.jetstream.deadletter;

import dev.natsbroker.spring.support.Secrets;
import io.nats.client.support.JsonValue;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * An exception as a dead letter names it, in texts that are valid header values.
 *
 * @param type the name of its class
 * @param message its message
 * @param root the class and the message of its innermost cause, or its own if it has no cause
 */
public record FailureCause(String type, String message, String root) {
    static final int LONGEST_VALUE = 500;

    private static final int LONGEST_ROOT = 300;
    private static final String BEFORE_ROOT = "; root cause: ";

    private static final Pattern SECRET_PARAMETER =
            Pattern.compile("(?i)([?&;][\\w.-]{0,40}(?:password|pwd|secret|token|key|signature|sig)=)[^&;\\s]+");

    /** The causes of an exception can form a circle. */
    private static final int DEPTH_MAX = 100;

    public FailureCause {
        type = headerText(type, LONGEST_VALUE);
        message = headerText(message, LONGEST_VALUE);
        root = headerText(root, LONGEST_ROOT);
    }

    public static FailureCause of(Throwable failure) {
        Throwable root = failure;
        for (int depth = 0; depth < DEPTH_MAX && root.getCause() != null; depth++) {
            root = Objects.requireNonNull(root.getCause());
        }
        String reason = root.getMessage();
        return new FailureCause(
                failure.getClass().getName(),
                withoutSecrets(String.valueOf(failure.getMessage())),
                root.getClass().getName() + (reason == null || reason.isBlank() ? "" : ": " + withoutSecrets(reason)));
    }

    /** The exception of a driver often quotes its URL, and whoever may read dead letters need not know that login. */
    private static String withoutSecrets(String text) {
        return SECRET_PARAMETER.matcher(Secrets.hide(text)).replaceAll("$1***");
    }

    /** The message and the root cause, unless the message names that already. To fit, the message is shortened rather than the root cause. */
    public String description() {
        String own = message.isEmpty() || message.equals("null") ? type : type + ": " + message;
        return root.equals(headerText(own, LONGEST_ROOT)) || message.contains(root)
                ? message
                : headerText(message, LONGEST_VALUE - BEFORE_ROOT.length() - root.length()) + BEFORE_ROOT + root;
    }

    /** The reason of a termination from which the server writes the same cause and message headers as a listener. */
    public String termReason() {
        // The server omits an empty header, which a listener of dead letters may require.
        String text = description().isEmpty() ? type : description();
        return "{\"cause\":" + new JsonValue(type).toJson() + ",\"message\":" + new JsonValue(text).toJson() + "}";
    }

    /** Reduces a string to a valid header value. */
    static String headerText(String text, int longest) {
        String line = text.replaceAll("\\s+", " ").strip();
        String ascii = new String(line.getBytes(StandardCharsets.US_ASCII), StandardCharsets.US_ASCII)
                .replaceAll("\\p{Cntrl}", "?");
        return ascii.length() <= longest ? ascii : ascii.substring(0, longest - 3) + "...";
    }
}
