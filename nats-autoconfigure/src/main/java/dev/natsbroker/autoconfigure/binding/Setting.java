package dev.natsbroker.autoconfigure.binding;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.util.StringUtils;

/** A property that is about to be bound, from the source with the highest precedence. Confined to the thread of one binding. */
final class Setting {
    private static final Pattern PLACEHOLDER = Pattern.compile("(?<!\\\\)\\$\\{([A-Za-z_][\\w.\\-\\[\\]]*)[:}]");
    private static final Pattern BLOCK_HEADER = Pattern.compile("[>|][-+0-9]{0,2}");

    private final ConfigurationPropertyName name;
    private final ConfigurationProperty property;
    private final BindContext context;
    private final SourceFiles files;

    private Setting(
            ConfigurationPropertyName name, ConfigurationProperty property, BindContext context, SourceFiles files) {
        this.name = name;
        this.property = property;
        this.context = context;
        this.files = files;
    }

    /** Returns null if the property is not set, or is a list that a source with higher precedence sets by index. */
    static @Nullable Setting find(ConfigurationPropertyName name, BindContext context, SourceFiles files) {
        ConfigurationPropertyName firstElement = null;
        for (ConfigurationPropertySource source : context.getSources()) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                return new Setting(name, property, context, files);
            }
            if (source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                firstElement = firstElement == null ? name.append("[0]") : firstElement;
                if (source.getConfigurationProperty(firstElement) != null) {
                    return null;
                }
            }
        }
        return null;
    }

    ConfigurationPropertyName name() {
        return name;
    }

    /** The last element of the name that is not an index, in lower case and without dashes. */
    String key() {
        int last = name.getNumberOfElements() - 1;
        return name.getElement(name.isNumericIndex(last) ? last - 1 : last, Form.UNIFORM);
    }

    boolean isBelow(ConfigurationPropertyName ancestor) {
        return ancestor.isAncestorOf(name);
    }

    /** Whether any source sets a property below this one. */
    boolean hasChildren() {
        for (ConfigurationPropertySource source : context.getSources()) {
            if (source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
                return true;
            }
        }
        return false;
    }

    /** The raw value from the source. YAML also yields numbers and booleans. */
    Object value() {
        return property.getValue();
    }

    /** The value with its placeholders resolved. */
    String text() {
        if (value() instanceof Collection<?> entries) {
            return StringUtils.collectionToCommaDelimitedString(entries);
        }
        String raw = value().toString();
        return raw.contains("${")
                ? String.valueOf(context.getBinder()
                        .bind(name, Bindable.of(String.class))
                        .orElse(raw))
                : raw;
    }

    /** The start of the value as written in its file; null if it does not come from a file. */
    @Nullable
    String written() {
        return files.firstWord(property);
    }

    /** Whether YAML has parsed a {@code >} or {@code |} as the start of a block scalar. */
    boolean isBlockScalar() {
        String written = written();
        return written != null
                && BLOCK_HEADER.matcher(written).matches()
                && !value().toString().startsWith(written);
    }

    /** The names in the placeholders of the value. */
    List<String> placeholders() {
        List<String> names = new ArrayList<>();
        Matcher placeholder = PLACEHOLDER.matcher(value().toString());
        while (placeholder.find()) {
            names.add(placeholder.group(1));
        }
        return names;
    }

    /** The property that a placeholder refers to; null if it is not set. */
    @Nullable
    Setting referenced(String placeholder) {
        ConfigurationPropertyName other = ConfigurationPropertyName.adapt(placeholder, '.');
        return other.isEmpty() ? null : find(other, context, files);
    }

    /** Another property of the same block; null if it is not set. */
    @Nullable
    Setting sibling(String key) {
        return find(name.getParent().append(key), context, files);
    }

    /** Creates an exception that names the origin of the value but not the value itself, which may be a secret. */
    IllegalArgumentException rejected(String problem) {
        String place = property.getOrigin() == null ? "" : " (" + property.getOrigin() + ")";
        return new IllegalArgumentException(Names.show(name) + place + " " + problem);
    }
}
