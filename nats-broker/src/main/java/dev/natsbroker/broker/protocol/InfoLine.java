package dev.natsbroker.broker.protocol;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/** Writes an INFO line. Each new connection gets one, and setting up a JSON generator costs more than its flat object does. Not thread-safe. */
final class InfoLine {
    private final StringBuilder text = new StringBuilder(512).append("INFO ");
    private char separator = '{';

    InfoLine number(String name, long value) {
        name(name).append(value);
        return this;
    }

    InfoLine flag(String name, boolean value) {
        name(name).append(value);
        return this;
    }

    InfoLine text(String name, String value) {
        name(name);
        quote(value);
        return this;
    }

    /** Omits the field if it is false. */
    InfoLine optional(String name, boolean value) {
        return value ? flag(name, true) : this;
    }

    /** Omits the field if it is null or empty. */
    InfoLine optional(String name, @Nullable String value) {
        return value == null || value.isEmpty() ? this : text(name, value);
    }

    /** Omits the field if it is empty. */
    InfoLine optional(String name, List<String> values) {
        if (!values.isEmpty()) {
            name(name);
            for (int i = 0; i < values.size(); i++) {
                text.append(i == 0 ? '[' : ',');
                quote(values.get(i));
            }
            text.append(']');
        }
        return this;
    }

    /** Ends the line, which must have a field. */
    byte[] end() {
        return text.append("} \r\n").toString().getBytes(StandardCharsets.UTF_8);
    }

    private StringBuilder name(String name) {
        text.append(separator);
        separator = ',';
        return text.append('"').append(name).append("\":");
    }

    private void quote(String value) {
        text.append('"');
        JsonStringEncoder.getInstance().quoteAsString(value, text);
        text.append('"');
    }
}
