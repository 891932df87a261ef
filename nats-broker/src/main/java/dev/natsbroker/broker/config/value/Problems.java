package dev.natsbroker.broker.config.value;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import java.util.ArrayList;
import java.util.List;

/** Errors, warnings and notes of one configuration, collected so that all are reported together. */
public final class Problems {
    private final List<String> errors = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    public void error(ConfigValue value, String reason) {
        errors.add(value.position() + ": " + reason);
    }

    /** Runs a step; what it throws becomes an error. */
    public void guard(Runnable step) {
        try {
            step.run();
        } catch (ConfigException e) {
            errors.addAll(e.errors());
            warnings.addAll(e.warnings());
        }
    }

    /** Reports a key that nobody knows, unless it is a variable. */
    public void unknownField(String key, ConfigValue value) {
        if (!value.referenced()) {
            error(value, "unknown field " + GoFormat.quote(key));
        }
    }

    public void warning(String text) {
        warnings.add(text);
    }

    public void invalidUse(String key, ConfigValue value, String reason) {
        warnings.add(value.position() + ": invalid use of field " + GoFormat.quote(key) + ": " + reason);
    }

    /** The name or the secret of a login. Warns of characters that nobody sees, or takes for others. */
    public String login(String key, ConfigValue value) {
        String text = value.string();
        String misread = value.misreadInLogin();
        if (misread != null) {
            invalidUse(key, value, misread);
        }
        return text;
    }

    /** Notes what is right, but may not be what somebody expects. */
    public void note(ConfigValue value, String text) {
        notes.add(value.position() + ": " + text);
    }

    /**
     * Says that a key of nats-server does nothing here, unless its value asks for nothing. Unlike a warning that does not fail a test of the file,
     * which may serve both servers.
     */
    public void withoutEffect(String key, ConfigValue value, String reason) {
        if (!UnsupportedParts.isOff(value) && !"off".equalsIgnoreCase(value.stringOrNull())) {
            note(value, GoFormat.quote(key) + " has no effect: " + reason);
        }
    }

    public List<String> notes() {
        return List.copyOf(notes);
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Throws if there are errors. */
    public void conclude() {
        if (!errors.isEmpty()) {
            throw new ConfigException(errors, warnings);
        }
    }
}
