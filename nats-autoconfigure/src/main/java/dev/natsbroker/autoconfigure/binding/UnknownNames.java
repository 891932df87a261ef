package dev.natsbroker.autoconfigure.binding;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;

/**
 * Rejects unknown property names under users, accounts and roles. Spring Boot ignores unknown names in environment variables, in system
 * properties and in all client properties, so a user or a permission would silently be missing. Confined to the thread of one binding.
 */
final class UnknownNames {
    private final Set<String> known = new HashSet<>();

    void addKnown(ConfigurationPropertyName name) {
        if (Names.BROKER.isAncestorOf(name) || Names.ROLES.isAncestorOf(name)) {
            known.add(letters(name));
        }
    }

    /** Checks the properties under {@code root} after it has been bound. */
    void check(ConfigurationPropertyName root, Iterable<ConfigurationPropertySource> sources) {
        List<ConfigurationPropertyName> blocks =
                root.equals(Names.BROKER) ? List.of(Names.AUTHORIZATION, Names.ACCOUNTS) : List.of(Names.ROLES);
        for (ConfigurationPropertySource source : sources) {
            for (ConfigurationPropertyName block : blocks) {
                if (root.isAncestorOf(block)
                        && source instanceof IterableConfigurationPropertySource names
                        && source.containsDescendantOf(block) == ConfigurationPropertyState.PRESENT) {
                    names.filter(block::isAncestorOf).forEach(name -> requireKnown(name, source));
                }
            }
        }
    }

    private void requireKnown(ConfigurationPropertyName name, ConfigurationPropertySource source) {
        if (!known.contains(letters(name))) {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            String place = property == null || property.getOrigin() == null ? "" : " (" + property.getOrigin() + ")";
            throw new IllegalArgumentException(
                    Names.show(name) + place + " is not a known property; correct its name. The"
                            + " name of an account or a role needs brackets if it has a dot (\"[a.b]\": in YAML), and cannot"
                            + " have an underscore in an environment variable");
        }
    }

    /** The name without separators and indexes: an environment variable may use an underscore for a dash, and a list may be overridden. */
    private static String letters(ConfigurationPropertyName name) {
        StringBuilder letters = new StringBuilder();
        for (int i = 0; i < name.getNumberOfElements(); i++) {
            if (!name.isNumericIndex(i)) {
                letters.append(name.getElement(i, Form.UNIFORM));
            }
        }
        return letters.toString();
    }
}
