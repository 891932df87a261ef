package dev.natsbroker.spring.debezium.decoding;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits PostgreSQL's text of an array. The driver would also convert the elements, and fails on some, such as NaN. */
final class ArrayText {
    private final String text;
    private int at;

    private ArrayText(String text) {
        this.text = text;
        // Bounds come first unless the array begins at 1.
        at = text.indexOf('{') + 1;
    }

    static List<@Nullable String> elementsOf(String text, char delimiter) {
        return new ArrayText(text).elements(delimiter);
    }

    private List<@Nullable String> elements(char delimiter) {
        if (at == 0 || text.charAt(at) == '{') {
            throw new IllegalArgumentException(
                    "Only arrays of one dimension are supported; leave it out with column.exclude.list");
        }
        List<@Nullable String> elements = new ArrayList<>();
        while (at < text.length() - 1) {
            elements.add(text.charAt(at) == '"' ? quoted() : unquoted(delimiter));
            at++;
        }
        return elements;
    }

    private String quoted() {
        StringBuilder element = new StringBuilder();
        while (text.charAt(++at) != '"') {
            element.append(text.charAt(text.charAt(at) == '\\' ? ++at : at));
        }
        at++;
        return element.toString();
    }

    private @Nullable String unquoted(char delimiter) {
        int start = at;
        int next = text.indexOf(delimiter, start);
        at = next < 0 ? text.length() - 1 : next;
        String element = text.substring(start, at);
        return element.equals("NULL") ? null : element;
    }
}
