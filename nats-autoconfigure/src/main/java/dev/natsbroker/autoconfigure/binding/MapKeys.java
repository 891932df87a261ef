package dev.natsbroker.autoconfigure.binding;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Rejects map keys that would lose characters, change, or collide. Confined to the thread of one binding. */
final class MapKeys {
    /** An element of a property's name: in brackets, or up to the next dot. */
    private static final Pattern ELEMENT = Pattern.compile("\\[([^]]*)]|([^.\\[]+)");

    /** Keys that Spring Boot preserves without brackets. */
    private static final Pattern KEPT = Pattern.compile("(?=.*[A-Za-z0-9])\\w[\\w-]*");

    /** Keys that Spring Boot brackets itself, after YAML has converted them to a number or a boolean. */
    private static final Pattern CONVERTED = Pattern.compile("true|false|-?(\\d+(\\.\\d+)?(E-?\\d+)?|Infinity|NaN)");

    private final ConfigurationPropertyName map;
    private final SourceFiles files;
    private final Map<ConfigurationPropertyName, String> keys = new HashMap<>();

    MapKeys(ConfigurationPropertyName map, SourceFiles files) {
        this.map = map;
        this.files = files;
    }

    void check(Iterable<ConfigurationPropertySource> sources) {
        // In other maps it is harmless that an environment variable, which is case-insensitive, adds a duplicate
        // entry.
        boolean grantsAccess = map.equals(Names.ACCOUNTS) || map.equals(Names.ROLES);
        for (ConfigurationPropertySource source : sources) {
            if (source.containsDescendantOf(map) == ConfigurationPropertyState.PRESENT) {
                checkSpelling(source);
                if (!grantsAccess) {
                    keys.clear();
                }
                checkDistinct(source);
            }
        }
    }

    private void checkSpelling(ConfigurationPropertySource source) {
        if (!(source.getUnderlyingSource() instanceof EnumerablePropertySource<?> written)
                || written instanceof SystemEnvironmentPropertySource) {
            return;
        }
        for (String property : written.getPropertyNames()) {
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(property, '.');
            if (map.isAncestorOf(name)) {
                checkSpelling(property, source.getConfigurationProperty(name));
            }
        }
    }

    private void checkSpelling(String name, @Nullable ConfigurationProperty property) {
        Matcher element = ELEMENT.matcher(name);
        for (int index = 0; element.find(); index++) {
            String bracketed = element.group(1);
            String plain = element.group(2);
            if (plain != null && !KEPT.matcher(plain).matches()) {
                throw new IllegalArgumentException(name + ": Spring Boot drops characters of the key '" + plain
                        + "'; put the whole key in brackets: \"[" + plain + "]\": in YAML, " + Names.show(map) + "["
                        + plain + "] in a properties file");
            }
            boolean isKey = index == map.getNumberOfElements();
            if (isKey && bracketed != null && property != null && isConverted(bracketed, property)) {
                throw new IllegalArgumentException(name + " (" + property.getOrigin() + "): YAML has read the key as "
                        + bracketed + ", which is not what is written; put the key in quotes, as in \"0123\":");
            }
        }
    }

    /** Keys have no position in their file, so this checks whether any key in the file is written this way. */
    private boolean isConverted(String key, ConfigurationProperty property) {
        String text = CONVERTED.matcher(key).matches() ? files.textOf(property) : null;
        String quoted = Pattern.quote(key);
        return text != null
                && !Pattern.compile("(?m)(^|[\\s{,])" + quoted + "\\s*:|\\[" + quoted + "]")
                        .matcher(text)
                        .find();
    }

    private void checkDistinct(ConfigurationPropertySource source) {
        if (!(source instanceof IterableConfigurationPropertySource names)) {
            return;
        }
        int depth = map.getNumberOfElements();
        for (ConfigurationPropertyName name : names.filter(map::isAncestorOf)) {
            String key = name.getElement(depth, Form.ORIGINAL);
            String other = keys.putIfAbsent(name.chop(depth + 1), key);
            if (other != null && !other.equals(key)) {
                throw new IllegalArgumentException(Names.show(map) + " has the keys '" + other + "' and '" + key
                        + "', whose values Spring Boot mixes up; put each in brackets (\"[" + other + "]\": in YAML),"
                        + " and refer to an environment variable by a placeholder");
            }
        }
    }
}
