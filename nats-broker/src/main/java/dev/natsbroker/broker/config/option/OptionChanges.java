package dev.natsbroker.broker.config.option;

import dev.natsbroker.broker.config.conf.GoFormat;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Collects what a reload applies and what it rejects, each text once. Not thread-safe. */
public final class OptionChanges {
    private static final String REFUSAL = "config reload not supported for ";

    private final Set<String> reloaded = new LinkedHashSet<>();
    private final Set<String> refused = new LinkedHashSet<>();

    void add(ReloadRule kind, String label, @Nullable Object before, @Nullable Object after) {
        if (kind == ReloadRule.SILENT || Objects.equals(before, after)) {
            return;
        }
        if (!kind.rejects()) {
            reloaded.add(kind == ReloadRule.LOGGED ? label : label + " = " + text(after));
        } else if (kind == ReloadRule.FIXED && isSingleValue(before) && isSingleValue(after)) {
            reject(label + ": old=" + text(before) + ", new=" + text(after));
        } else {
            reject(label + ": restart the server to change it");
        }
    }

    /** Logs the text if the values differ. */
    public void log(String text, Object before, Object after) {
        add(ReloadRule.LOGGED, text, before, after);
    }

    public void log(String text) {
        reloaded.add(text);
    }

    public void reject(String what) {
        refused.add(REFUSAL + what);
    }

    /** What one of the {@link #refused} messages is about. */
    public static String optionOf(String refusal) {
        int colon = refusal.indexOf(':');
        return refusal.substring(REFUSAL.length(), colon < 0 ? refusal.length() : colon);
    }

    public List<String> reloaded() {
        return List.copyOf(reloaded);
    }

    public List<String> refused() {
        return List.copyOf(refused);
    }

    /** An error shows only single values: a list or a block may contain a secret. */
    private static boolean isSingleValue(@Nullable Object value) {
        return value == null
                || value instanceof String
                || value instanceof Number
                || value instanceof Boolean
                || value instanceof Duration
                || value instanceof Enum<?>;
    }

    private static String text(@Nullable Object value) {
        return value instanceof Duration duration ? GoFormat.duration(duration) : Objects.toString(value, "");
    }
}
