package dev.natsbroker.broker.config.reader;

import dev.natsbroker.broker.config.TraceOptions;
import dev.natsbroker.broker.config.conf.ConfigValue;
import dev.natsbroker.broker.config.conf.GoFormat;
import dev.natsbroker.broker.config.option.ConfigEntry;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads {@code msg_trace} of an account: a subject, or a block with {@code dest} and {@code sampling}. */
final class TraceReader {
    private TraceReader() {}

    /** Reads the options; returns null if they have no destination. */
    static @Nullable TraceOptions read(ConfigEntry entry) {
        String key = entry.key();
        ConfigValue value = entry.value();
        if (value.data().equals(false) || value.data().equals("")) {
            return null;
        }
        if (value.stringOrNull() != null) {
            return new TraceOptions(destination(key, value), TraceOptions.ALL);
        }
        Map<String, ConfigValue> fields =
                entry.map("Expected account message trace {key} to be a string or a map, got {type}");
        String destination = null;
        int percent = 0;
        for (Map.Entry<String, ConfigValue> field : fields.entrySet()) {
            String name = field.getKey();
            if (name.equalsIgnoreCase("dest")) {
                destination = destination(name, field.getValue());
            } else if (name.equalsIgnoreCase("sampling")) {
                percent = percent(name, field.getValue());
            } else if (!field.getValue().referenced()) {
                throw field.getValue()
                        .error("Unknown field " + GoFormat.quote(name) + " parsing account message trace map "
                                + GoFormat.quote(key));
            }
        }
        if (destination == null && percent > 0) {
            entry.problems()
                    .warning(value.position() + ": Trace destination sampling ignored since no destination was set");
        }
        return destination == null ? null : new TraceOptions(destination, percent == 0 ? TraceOptions.ALL : percent);
    }

    private static String destination(String key, ConfigValue value) {
        String subject = value.stringOrNull();
        if (subject == null) {
            throw value.error("Field " + GoFormat.quote(key) + " should be a string, got " + value.typeName());
        }
        if (!TraceOptions.isDestination(subject)) {
            throw value.error("Trace destination " + GoFormat.quote(subject) + " is not valid");
        }
        return subject;
    }

    private static int percent(String key, ConfigValue value) {
        if (!(value.data() instanceof Long || value.data() instanceof String)) {
            throw value.error("Trace destination sampling field " + GoFormat.quote(key)
                    + " should be an integer or a percentage, got " + value.typeName());
        }
        String text = value.data().toString();
        if (!text.matches("-?\\d{1,9}%?")) {
            throw value.error("Invalid trace destination sampling value " + GoFormat.quote(text));
        }
        int percent = Integer.parseInt(text.replace("%", ""));
        if (percent < 1 || percent > TraceOptions.ALL) {
            throw value.error("Trace destination sampling value " + percent + " is invalid, needs to be [1..100]");
        }
        return percent;
    }
}
