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

    /** Runs a step and records its exception as an error. */
    public void guard(Runnable step) {
        try {
            step.run();
        } catch (ConfigException e) {
            add(e);
        }
    }

    public void add(ConfigException failure) {
        errors.addAll(failure.errors());
        warnings.addAll(failure.warnings());
    }

    /** Reports an unknown key, unless it is used as a variable. */
    public void unknownField(String key, ConfigValue value) {
        if (!value.referenced()) {
            error(
                    value,
                    value.isBehindSecret()
                            ? "unknown field right behind a secret; if it is a part of the secret, put that in quotes"
                            : "unknown field " + GoFormat.quote(key));
        }
    }

    public void warning(String text) {
        warnings.add(text);
    }

    public void invalidUse(String key, ConfigValue value, String reason) {
        warnings.add(value.position() + ": invalid use of field " + GoFormat.quote(key) + ": " + reason);
    }

    /** Reads a user name or secret. Warns about invisible or confusable characters. */
    public String login(String key, ConfigValue value) {
        String text = value.string();
        String misread = value.misreadInLogin();
        if (misread != null) {
            invalidUse(key, value, misread);
        }
        return text;
    }

    /** Adds a note about a setting that is valid but may be surprising. */
    public void note(ConfigValue value, String text) {
        notes.add(value.position() + ": " + text);
    }

    /**
     * Notes that a nats-server key has no effect here, unless its value disables the feature anyway. Unlike a warning, this does not fail a
     * configuration test, since the file may be used with both servers.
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
