package dev.natsbroker.broker.config.conf;

import java.util.List;
import org.apiguardian.api.API;

/**
 * Thrown for an invalid configuration.
 *
 * <p>The messages match nats-server's, since operators and tools search for them, but do not quote what may be a secret. A syntax error is reported alone, while all invalid values
 * are reported together, along with any warnings.
 */
@API(status = API.Status.STABLE)
public final class ConfigException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final transient List<String> errors;
    private final transient List<String> warnings;

    /** Creates an exception with one error. */
    public ConfigException(String message) {
        this(List.of(message), List.of());
    }

    /** Creates an exception with several errors and the warnings of the same configuration. Credentials in URLs and seeds are redacted. */
    public ConfigException(List<String> errors, List<String> warnings) {
        super(SecretTexts.hide(lines(warnings, errors)));
        this.errors = errors.stream().map(SecretTexts::hide).toList();
        this.warnings = warnings.stream().map(SecretTexts::hide).toList();
    }

    /** Creates an exception for an error at a position in a file. */
    public static ConfigException at(ConfigPosition position, String reason) {
        return new ConfigException(position + ": " + reason);
    }

    /** The error messages. */
    public List<String> errors() {
        return errors;
    }

    /** The warning messages. */
    public List<String> warnings() {
        return warnings;
    }

    private static String lines(List<String> warnings, List<String> errors) {
        StringBuilder text = new StringBuilder();
        warnings.forEach(line -> text.append(text.isEmpty() ? "" : "\n").append(line));
        errors.forEach(line -> text.append(text.isEmpty() ? "" : "\n").append(line));
        return text.toString();
    }
}
