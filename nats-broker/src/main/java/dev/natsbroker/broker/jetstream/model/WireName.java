package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.JsonType;
import dev.natsbroker.broker.text.GoQuote;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** An enum constant with its own name in JSON. */
public interface WireName {
    String wireName();

    /** The JSON mapping of constants; the first one counts as empty. Decoding compares the raw text, as Go does. */
    static <E extends WireName> JsonType<E> json(E[] values, Function<String, GoJsonException> rejection) {
        return json(values, rejection, Map.of());
    }

    /**
     * A JSON mapping that accepts alternative spellings.
     *
     * @param spellings the wire name for each alternative spelling
     */
    static <E extends WireName> JsonType<E> json(
            E[] values, Function<String, GoJsonException> rejection, Map<String, String> spellings) {
        return JsonType.custom(
                WireName::wireName,
                raw -> {
                    for (E value : values) {
                        if (raw.equals(quoted(value.wireName()))) {
                            return value;
                        }
                    }
                    for (Map.Entry<String, String> spelling : spellings.entrySet()) {
                        if (raw.equals(quoted(spelling.getKey()))) {
                            return byName(values, spelling.getValue());
                        }
                    }
                    throw rejection.apply(raw);
                },
                values[0]);
    }

    /** A JSON mapping that decodes case-insensitively. */
    static <E extends WireName> JsonType<E> jsonInAnyCase(E[] values) {
        return JsonType.custom(
                WireName::wireName,
                raw -> {
                    for (E value : values) {
                        if (raw.toLowerCase(Locale.ROOT).equals(quoted(value.wireName()))) {
                            return value;
                        }
                    }
                    throw unknownValue(raw);
                },
                values[0]);
    }

    private static <E extends WireName> E byName(E[] values, String name) {
        for (E value : values) {
            if (value.wireName().equals(name)) {
                return value;
            }
        }
        throw new IllegalArgumentException(name);
    }

    private static String quoted(String text) {
        return '"' + text + '"';
    }

    static GoJsonException unknownValue(String raw) {
        return new GoJsonException("can not unmarshal " + GoQuote.quote(raw));
    }

    static GoJsonException unknownPriorityPolicy(String raw) {
        return new GoJsonException("unknown priority policy: " + raw);
    }

    static GoJsonException unknownAction(String raw) {
        return new GoJsonException("unknown consumer action: " + raw);
    }
}
