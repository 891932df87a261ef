package dev.natsbroker.autoconfigure.binding;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.core.env.CommandLinePropertySource;
import org.springframework.core.env.PropertySource;

/** Finds the names that placeholders refer to. */
public final class Placeholders {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}$]+)");

    private Placeholders() {}

    /** The names in the values of these sources. */
    public static Set<String> in(Iterable<? extends PropertySource<?>> sources) {
        Set<String> names = new HashSet<>();
        for (PropertySource<?> source : sources) {
            if (source.getSource() instanceof Map<?, ?> values) { // asking the source might decrypt or fetch a value
                values.values().forEach(value -> names.addAll(in(String.valueOf(value))));
            } else if (source instanceof CommandLinePropertySource<?> arguments) {
                for (String name : arguments.getPropertyNames()) {
                    names.addAll(in(String.valueOf(arguments.getProperty(name))));
                }
            }
        }
        return names;
    }

    static Set<String> in(String text) {
        Set<String> names = new HashSet<>();
        PLACEHOLDER.matcher(text).results().forEach(placeholder -> names.add(placeholder.group(1)));
        return names;
    }
}
