package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.binding.WrittenProperty;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * A property source in which the names and short forms of {@code nats.conf} are replaced by the corresponding properties. Each source is
 * translated separately, so precedence between sources holds whichever spelling they use. Not modified after {@link #of}.
 */
final class TranslatedSource implements IterableConfigurationPropertySource {
    private static final Logger LOGGER = LoggerFactory.getLogger(NatsBrokerOptionsMapper.class);

    private final IterableConfigurationPropertySource source;
    private final Set<ConfigurationPropertyName> removed = new HashSet<>();
    private final Map<ConfigurationPropertyName, ConfigurationProperty> added = new LinkedHashMap<>();

    private TranslatedSource(IterableConfigurationPropertySource source) {
        this.source = source;
    }

    /** @throws IllegalArgumentException if a short form is invalid, or a property is set in two spellings */
    static ConfigurationPropertySource of(ConfigurationPropertySource source, PlaceholdersResolver placeholders) {
        if (!(source instanceof IterableConfigurationPropertySource names)
                || source.containsDescendantOf(WrittenName.ROOT) != ConfigurationPropertyState.PRESENT) {
            return source;
        }
        TranslatedSource translated = new TranslatedSource(names);
        for (ConfigurationPropertyName name : names.filter(WrittenName.ROOT::isAncestorOf)) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null && !translated.removed.contains(name)) {
                translated.translate(property, placeholders);
            }
        }
        return translated.removed.isEmpty() ? source : translated;
    }

    private void translate(ConfigurationProperty property, PlaceholdersResolver placeholders) {
        ConfigurationPropertyName written = property.getName();
        if (isOfPlatform(property)) {
            removed.add(written);
            return;
        }
        WrittenName name = ConfNames.resolve(new WrittenName(written));
        if (ConfNames.isWithoutEffect(name)) {
            LOGGER.warn("{} has no effect in this server; remove it", WrittenName.show(written, property));
            removed.add(written);
            keepJetStreamOn(name, property);
            return;
        }
        Map<ConfigurationPropertyName, Object> values = new ShortForms(name, property, placeholders).expand();
        if (!values.equals(Map.of(written, property.getValue()))) {
            removed.add(written);
            values.forEach(
                    (target, value) -> add(new ConfigurationProperty(target, value, property.getOrigin()), property));
        }
    }

    /** Such as {@code NATS_BROKER_PORT=tcp://10.0.0.5:4222}, which Kubernetes sets for a service named {@code nats-broker}. */
    private static boolean isOfPlatform(ConfigurationProperty property) {
        return property.getOrigin() instanceof PropertySourceOrigin origin
                && origin.getPropertySource() instanceof SystemEnvironmentPropertySource variables
                && new WrittenProperty(origin.getPropertyName(), variables).isOfPlatform();
    }

    /** An otherwise empty {@code jetstream} block still enables JetStream. */
    private void keepJetStreamOn(WrittenName gone, ConfigurationProperty written) {
        WrittenName block = new WrittenName(gone.name().getParent());
        if (block.path().endsWith("/jetstream") && stream().noneMatch(block.name()::isAncestorOf)) {
            add(new ConfigurationProperty(block.name().append("enabled"), true, written.getOrigin()), written);
        }
    }

    private void add(ConfigurationProperty property, ConfigurationProperty written) {
        ConfigurationPropertyName name = property.getName();
        ConfigurationProperty other = getConfigurationProperty(name);
        if (other == null) {
            other = getConfigurationProperty(name.append("[0]"));
        }
        if (other != null && !other.getValue().equals(property.getValue())) {
            throw new IllegalArgumentException(WrittenName.show(written.getName(), written) + " sets what "
                    + WrittenName.show(other.getName(), other) + " sets, too; keep one of them");
        }
        added.put(name, property);
    }

    @Override
    public @Nullable ConfigurationProperty getConfigurationProperty(@Nullable ConfigurationPropertyName name) {
        if (name == null) {
            return null;
        }
        ConfigurationProperty property = added.get(name);
        return property != null || removed.contains(name) ? property : source.getConfigurationProperty(name);
    }

    @Override
    public Stream<ConfigurationPropertyName> stream() {
        return Stream.concat(source.stream().filter(name -> !removed.contains(name)), added.keySet().stream());
    }

    /** Defers to the original source where nothing was translated, because it knows the spellings of environment variables. */
    @Override
    public ConfigurationPropertyState containsDescendantOf(ConfigurationPropertyName name) {
        boolean isTranslated =
                Stream.concat(removed.stream(), added.keySet().stream()).anyMatch(name::isAncestorOf);
        return isTranslated
                ? IterableConfigurationPropertySource.super.containsDescendantOf(name)
                : source.containsDescendantOf(name);
    }

    @Override
    public @Nullable Object getUnderlyingSource() {
        return source.getUnderlyingSource();
    }
}
