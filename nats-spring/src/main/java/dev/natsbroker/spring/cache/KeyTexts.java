package dev.natsbroker.spring.cache;

import dev.natsbroker.spring.cache.KeyPart.Kind;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.springframework.util.ClassUtils;

/**
 * The text of a cache key: its {@code toString()}, without what can differ between equal keys or between JVMs. Sets and maps are sorted, arrays
 * show their elements, and an object without a text shows its digest instead of its hash code.
 */
final class KeyTexts {
    private KeyTexts() {}

    static boolean hasText(Class<?> type) {
        return ClassUtils.getMethod(type, "toString").getDeclaringClass() != Object.class;
    }

    static String of(KeyPart part) {
        Object value = part.value();
        if (value == null) {
            return "null";
        }
        return switch (part.kind()) {
            case SINGLE, OBJECT, ENTRY ->
                hasText(value.getClass()) ? withParts(value.toString(), part) : "@" + part.digest();
            case CYCLE -> value instanceof Collection ? "(this Collection)" : "(this)";
            case ARGUMENTS -> value.getClass().getSimpleName() + " [" + joined(part, ", ") + "]";
            case ARRAY, LIST, SET, COLLECTION -> "[" + joined(part, ", ") + "]";
            case MAP ->
                part.parts().stream().map(entry -> joined(entry, "=")).collect(Collectors.joining(", ", "{", "}"));
            case OPTIONAL -> part.parts().isEmpty() ? "Optional.empty" : "Optional[" + joined(part, "") + "]";
        };
    }

    private static String joined(KeyPart part, String separator) {
        return part.parts().stream().map(KeyTexts::of).collect(Collectors.joining(separator));
    }

    /** Replaces the {@code toString()} of each field, where the object's text shows it. */
    private static String withParts(String own, KeyPart object) {
        if (object.parts().stream().noneMatch(KeyTexts::canDiffer)) {
            return own;
        }
        StringBuilder text = new StringBuilder(own);
        int from = 0;
        for (int i = 0; i < object.parts().size(); i++) {
            KeyPart part = object.parts().get(i);
            String shown = String.valueOf(part.value());
            int at = find(text, object.fields().get(i), shown, from);
            if (at >= 0) {
                String wanted = canDiffer(part) ? of(part) : shown;
                text.replace(at, at + shown.length(), wanted);
                from = at + wanted.length();
            }
        }
        return text.toString();
    }

    /** Another field can have the same text, so this prefers the place after the field's name, and then that after the previous field. */
    private static int find(StringBuilder text, String field, String shown, int from) {
        int named = text.indexOf(field + "=" + shown, from);
        if (named >= 0) {
            return named + field.length() + 1;
        }
        int next = text.indexOf(shown, from);
        return next >= 0 ? next : text.indexOf(shown);
    }

    private static boolean canDiffer(KeyPart part) {
        Object value = part.value();
        return value != null
                && part.kind() != Kind.CYCLE
                && (part.kind() == Kind.SET
                        || part.kind() == Kind.MAP
                        || !hasText(value.getClass())
                        || part.parts().stream().anyMatch(KeyTexts::canDiffer));
    }

    private record Sortable(KeyPart part, long rank, String text) {}

    /** Sorts the elements of a set or the entries of a map. Numbers, enums and strings get the order of a {@code TreeSet}. */
    static List<KeyPart> sorted(List<KeyPart> parts) {
        return parts.stream()
                .map(KeyTexts::sortable)
                .sorted(Comparator.comparingLong(Sortable::rank)
                        .thenComparing(Sortable::text)
                        .thenComparing(each -> each.part().digest()))
                .map(Sortable::part)
                .toList();
    }

    @SuppressWarnings("EnumOrdinal")
    private static Sortable sortable(KeyPart part) {
        KeyPart key = part.kind() == Kind.ENTRY ? part.parts().getFirst() : part;
        long rank = switch (key.value()) {
            case Number number -> number.longValue();
            case Enum<?> constant -> constant.ordinal();
            case null, default -> 0;
        };
        return new Sortable(part, rank, of(key));
    }
}
