package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.binding.Placeholders;
import dev.natsbroker.autoconfigure.binding.WrittenProperty;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/**
 * Refuses the names below {@code nats.broker} that are no property, because one of them may be meant as a login. Not modified after
 * {@link #check}.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class UnknownProperties {
    private static final int PREFIX = WrittenName.ROOT.getNumberOfElements();
    /** Spring Boot drops a key such as {@code *} from a name. The binding refuses it, and says where the brackets belong. */
    private static final Pattern DROPPED_KEY = Pattern.compile("\\.[^\\p{Alnum}.]+\\.");

    private final List<ConfigurationPropertySource> translated;
    private final List<PropertySource<?>> sources = new ArrayList<>();
    /** Variables and system properties, which may be the user's own. */
    private final List<WrittenProperty> ambient = new ArrayList<>();

    /** @param translated sources after {@link TranslatedSource#of} */
    UnknownProperties(List<ConfigurationPropertySource> translated) {
        this.translated = translated;
    }

    /** Refuses unknown keys at once, and keeps the variables for {@link #requireUsed}. */
    void check() {
        for (ConfigurationPropertySource source : translated) {
            if (source.getUnderlyingSource() instanceof EnumerablePropertySource<?> written
                    && source instanceof IterableConfigurationPropertySource names) {
                sources.add(written);
                requireVisible(written);
                names.filter(WrittenName.ROOT::isAncestorOf).stream()
                        .filter(name -> !KnownProperties.ALL.has(name))
                        .forEach(name -> add(asWritten(name, source, written)));
            }
        }
    }

    /** Spring Boot drops such characters from a name, so this looks at the names as they are written. */
    private static void requireVisible(EnumerablePropertySource<?> source) {
        for (String name : source.getPropertyNames()) {
            if (name.chars().anyMatch(c -> c < ' ' || c > '~')
                    && WrittenName.ROOT.isAncestorOf(ConfigurationPropertyName.adapt(name, '.'))) {
                RefusedNames.requireVisible(new WrittenProperty(name, source));
            }
        }
    }

    private static WrittenProperty asWritten(
            ConfigurationPropertyName name, ConfigurationPropertySource source, PropertySource<?> written) {
        ConfigurationProperty property = source.getConfigurationProperty(name);
        return new WrittenProperty(
                property != null && property.getOrigin() instanceof PropertySourceOrigin origin
                        ? origin.getPropertyName()
                        : name.toString(),
                written);
    }

    private void add(WrittenProperty property) {
        if (property.isVariable()
                && KnownProperties.ALL.hasWithUnderscores(ConfigurationPropertyName.adapt(property.name(), '_'))) {
            return;
        }
        if (!isAmbient(property.source())
                && DROPPED_KEY.matcher(property.name()).find()) {
            return;
        }
        boolean isOfLogins = property.isWithin(NatsBrokerProperties.PREFIX + ".authorization")
                || property.isWithin(NatsBrokerProperties.PREFIX + ".accounts");
        if (isOfLogins || !isAmbient(property.source())) {
            throw RefusedNames.unknown(property, PREFIX);
        }
        if (!isOfDockerLink(property)) {
            ambient.add(property);
        }
    }

    /** Docker passes on the variables of a linked container, and its name as a path. */
    private static boolean isOfDockerLink(WrittenProperty variable) {
        return variable.name().contains("_ENV_")
                || (variable.name().endsWith("_NAME")
                        && String.valueOf(variable.source().getProperty(variable.name()))
                                .startsWith("/"));
    }

    /** Whether it has the variables or the system properties. */
    static boolean isAmbient(PropertySource<?> source) {
        return source.getName().endsWith(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME)
                || source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
    }

    /**
     * Refuses the unknown variables that nothing refers to.
     *
     * @param references the names that are referred to outside of the properties, as in {@code nats.conf}
     * @throws IllegalArgumentException if there is such a variable
     */
    public void requireUsed(Supplier<Set<String>> references) {
        if (ambient.isEmpty()) {
            return;
        }
        Set<String> used = new HashSet<>(references.get());
        used.addAll(Placeholders.in(sources));
        for (WrittenProperty property : ambient) {
            if (used.stream().noneMatch(property::isNamedBy)) {
                throw RefusedNames.unknown(property, PREFIX);
            }
        }
    }
}
