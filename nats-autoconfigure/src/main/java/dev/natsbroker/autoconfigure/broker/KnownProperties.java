package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.binding.NearestProperty;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.ResolvableType;

/** The names of all properties below {@code nats.broker}, as a tree. Not modified after its creation. */
final class KnownProperties {
    static final KnownProperties ALL = create();

    private static final String INDEX = "[]";
    private static final String KEY = "<name>";
    private static final String LOGIN = "authorization";

    /** By their names without dashes. */
    private final Map<String, KnownProperties> children = new HashMap<>();

    private final String element;

    private KnownProperties(String element) {
        this.element = element;
    }

    private static KnownProperties create() {
        KnownProperties root = new KnownProperties("");
        root.add(ResolvableType.forClass(NatsBrokerProperties.class));
        for (DeclaredProperty property : DeclaredProperty.all()) {
            if (OptionProperties.componentOf(property.name()) == null) {
                KnownProperties node = root;
                for (String element : property.name().split("\\.", -1)) {
                    node = node.child(element);
                }
                node.add(property.type());
            }
        }
        return root;
    }

    private KnownProperties child(String name) {
        return children.computeIfAbsent(name.replace("-", ""), key -> new KnownProperties(name));
    }

    private void add(ResolvableType type) {
        Class<?> raw = type.toClass();
        if (raw.isRecord()) {
            for (RecordComponent component : raw.getRecordComponents()) {
                child(ValueForms.nameOf(component)).add(ResolvableType.forType(component.getGenericType()));
            }
        } else if (Collection.class.isAssignableFrom(raw)) {
            child(INDEX).add(type.getGeneric(0));
        } else if (Map.class.isAssignableFrom(raw)) {
            child(KEY).add(type.getGeneric(1));
        }
    }

    /** Whether a name below {@code nats.broker} is that of a property or a block. */
    boolean has(ConfigurationPropertyName name) {
        return find(name, WrittenName.ROOT.getNumberOfElements(), false) != null;
    }

    /** The same for the name of a variable that has an underscore for each dash. */
    boolean hasWithUnderscores(ConfigurationPropertyName name) {
        return find(name, WrittenName.ROOT.getNumberOfElements(), true) != null;
    }

    /** Whether it is the name of a value or a list, and not of a block. */
    boolean hasValue(ConfigurationPropertyName name) {
        KnownProperties found = find(name, WrittenName.ROOT.getNumberOfElements(), false);
        return found != null && (found.children.isEmpty() || found.children.containsKey(INDEX));
    }

    private @Nullable KnownProperties find(ConfigurationPropertyName name, int from, boolean isSplit) {
        // The key of a map of plain values can have dots.
        if (from == name.getNumberOfElements() || (element.equals(KEY) && children.isEmpty())) {
            return this;
        }
        boolean isIndex = children.containsKey(INDEX)
                && name.getElement(from, Form.UNIFORM).matches("\\d+");
        KnownProperties any = children.get(isIndex ? INDEX : KEY);
        if (any != null) {
            return any.find(name, from + 1, isSplit);
        }
        String words = "";
        for (int last = from; last < (isSplit ? name.getNumberOfElements() : from + 1); last++) {
            words += (last == from ? "" : "-") + name.getElement(last, Form.UNIFORM);
            KnownProperties child = children.get(words.replace("-", ""));
            KnownProperties found = child == null || (isSplit && !child.element.equals(words))
                    ? null
                    : child.find(name, last + 1, isSplit);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /**
     * The full name of the property that is most like a name.
     *
     * @param written the elements of that name, without its prefix
     */
    String nearest(List<String> written) {
        // By their letters, "token" and "auth-user" are nearer to mqtt.token and no-auth-user, which leave the server
        // open.
        String key = String.join("", written).toLowerCase(Locale.ROOT).replaceFirst("^auth[-_]?", "");
        KnownProperties ofLogin =
                Objects.requireNonNull(children.get(LOGIN)).children.get(key);
        if (ofLogin != null) {
            return NatsBrokerProperties.PREFIX + "." + LOGIN + "." + ofLogin.element;
        }
        List<String> names = new ArrayList<>();
        collect("", written, 0, names);
        String text = String.join(".", written);
        return NatsBrokerProperties.PREFIX
                + new TreeSet<>(names)
                        .stream()
                                .min(Comparator.comparingInt(name -> NearestProperty.distanceOfNames(text, name)))
                                .orElseThrow();
    }

    /** Takes indexes and the keys of maps from the same place of the written name. */
    private void collect(String name, List<String> written, int depth, List<String> names) {
        if (children.isEmpty()) {
            names.add(name);
        }
        String own = depth < written.size() ? written.get(depth) : "";
        for (KnownProperties child : children.values()) {
            String next = switch (child.element) {
                case INDEX -> "[" + (own.matches("\\d+") ? own : "0") + "]";
                case KEY -> "." + (own.isEmpty() ? KEY : own);
                default -> "." + child.element;
            };
            child.collect(name + next, written, depth + 1, names);
        }
    }

    static List<String> elementsOf(ConfigurationPropertyName name, int from) {
        return IntStream.range(from, name.getNumberOfElements())
                .mapToObj(i -> name.getElement(i, Form.ORIGINAL))
                .toList();
    }
}
