package dev.natsbroker.autoconfigure.binding;

import static dev.natsbroker.autoconfigure.binding.WrittenProperty.letters;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/** Says which property may have been meant by one that nothing has read. */
public final class NearestProperty {
    private static final String ANY = "<name>";

    /** The cost of a letter too many. A missing one costs 1, because whole words are often left out. */
    private static final int SURPLUS = 3;

    /** What other libraries call {@code nats.servers}. */
    private static final Pattern SERVERS =
            Pattern.compile("nats(spring)?(server)?(ur[il]s?|host|port|bootstrapservers)?");

    private final List<List<String>> known = new ArrayList<>();

    /** Knows the properties of these classes, by their prefixes, and {@code others}. */
    NearestProperty(Map<String, Class<?>> classes, List<String> others) {
        classes.forEach((prefix, type) -> add(prefix, ResolvableType.forClass(type)));
        others.forEach(name -> add(name, ResolvableType.NONE));
        known.sort(Comparator.comparing(Object::toString));
    }

    private void add(String name, ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw == Map.class) {
            add(name + "." + ANY, type.getGeneric(1));
        } else if (raw.isEnum() || !raw.getName().startsWith("dev.natsbroker.autoconfigure.")) {
            known.add(List.of(name.split("\\.", -1)));
        } else {
            ReflectionUtils.doWithFields(
                    raw,
                    field -> add(
                            name + "." + DataObjectPropertyName.toDashedForm(field.getName()),
                            ResolvableType.forField(field)),
                    field -> isProperty(raw, field));
        }
    }

    private static boolean isProperty(Class<?> owner, Field field) {
        return !Modifier.isStatic(field.getModifiers())
                && (owner.isRecord() || BeanUtils.getPropertyDescriptor(owner, field.getName()) != null);
    }

    String adviceFor(WrittenProperty property) {
        List<String> written = property.elements();
        String text = lettersOf(written);
        List<String> nearest = SERVERS.matcher(text).matches()
                ? List.of("nats", "servers")
                : known.stream()
                        .map(pattern -> withNames(pattern, written))
                        .min(Comparator.comparingInt(name -> distance(text, lettersOf(name))))
                        .orElseThrow();
        String advice = "The nearest is "
                + (property.isVariable() ? WrittenProperty.variableOf(nearest, "") : String.join(".", nearest));
        return distance(text, lettersOf(nearest)) < SURPLUS
                ? advice
                : adviceForSplitName(property).orElse(advice);
    }

    /** Spring Boot ends the key of a map at a dot, and ignores the entry. */
    private Optional<String> adviceForSplitName(WrittenProperty property) {
        String written = String.join(".", property.elements());
        return known.stream()
                .flatMap(pattern -> namesIn(written, pattern))
                .filter(name -> name.contains("."))
                .min(Comparator.comparingInt(String::length))
                .map(name -> property.isVariable()
                        ? "In a variable, a name cannot have an underscore, so the nearest is "
                                + written.replace(name, name.replace(".", "")).replace('.', '_')
                        : "A name cannot have a dot, so the nearest is "
                                + written.replace(name, name.replace('.', '-')));
    }

    private static Stream<String> namesIn(String written, List<String> pattern) {
        String regex = String.join("\\.", pattern).replace("-", "[-_.]?").replace(ANY, "(.+)");
        Matcher matcher = Pattern.compile(regex, Pattern.CASE_INSENSITIVE).matcher(written);
        return matcher.matches()
                ? IntStream.rangeClosed(1, matcher.groupCount()).mapToObj(matcher::group)
                : Stream.empty();
    }

    /** The key of a map is what follows the map's name or, if that is misspelled, what stands in its place. */
    private static List<String> withNames(List<String> pattern, List<String> written) {
        List<String> uniform = written.stream().map(WrittenProperty::letters).toList();
        List<String> name = new ArrayList<>(pattern);
        for (int i = 1; i < name.size(); i++) {
            int map = uniform.indexOf(letters(pattern.get(i - 1)));
            int key = map < 0 ? i : map + 1;
            if (pattern.get(i).equals(ANY) && key < written.size() - 1) {
                name.set(i, written.get(key));
            }
        }
        return name;
    }

    private static String lettersOf(List<String> elements) {
        return letters(String.join("", elements));
    }

    /** Whether two names differ, but by no more than one wrong letter. */
    static boolean isMisspelling(String written, String known) {
        int distance = distanceOfNames(written, known);
        return distance > 0 && distance <= SURPLUS + 1;
    }

    /** How much two names differ, whatever their case and punctuation. */
    public static int distanceOfNames(String written, String known) {
        return distance(letters(written), letters(known));
    }

    private static int distance(String written, String known) {
        int[] row = IntStream.rangeClosed(0, known.length()).toArray();
        for (int i = 0; i < written.length(); i++) {
            int[] above = row.clone();
            row[0] += SURPLUS;
            for (int j = 0; j < known.length(); j++) {
                row[j + 1] =
                        written.charAt(i) == known.charAt(j) ? above[j] : Math.min(above[j + 1] + SURPLUS, row[j] + 1);
            }
        }
        return row[known.length()];
    }
}
