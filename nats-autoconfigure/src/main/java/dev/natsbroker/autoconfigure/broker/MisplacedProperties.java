package dev.natsbroker.autoconfigure.broker;

import dev.natsbroker.autoconfigure.binding.Placeholders;
import dev.natsbroker.autoconfigure.binding.WrittenProperty;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.PropertySources;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Refuses the broker's options outside of {@code nats.broker}, where a login would have no effect. Only for the executable: an application has
 * properties of its own there.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class MisplacedProperties {
    /** Spring Boot's own, although {@code nats.conf} has them too. */
    private static final Set<String> OF_SPRING = Set.of("debug", "trace");

    private static final Set<String> LOGINS = Set.of("authorization", "accounts");

    private MisplacedProperties() {}

    /** @throws IllegalArgumentException for such an option, any other key below {@code nats}, and a key with an invisible character */
    public static void check(PropertySources sources) {
        for (PropertySource<?> source : sources) {
            if (source instanceof EnumerablePropertySource<?> names
                    && !(source instanceof SystemEnvironmentPropertySource)) {
                for (String name : names.getPropertyNames()) {
                    check(new WrittenProperty(name, source), sources);
                }
            }
        }
    }

    private static void check(WrittenProperty property, PropertySources sources) {
        if (UnknownProperties.isAmbient(property.source()) && !property.name().startsWith("nats.")) {
            return;
        }
        RefusedNames.requireVisible(property);
        ConfigurationPropertyName name = ConfigurationPropertyName.adapt(property.name(), '.');
        if (name.isEmpty() || name.equals(WrittenName.ROOT) || WrittenName.ROOT.isAncestorOf(name)) {
            return;
        }
        String first = name.getElement(0, Form.UNIFORM);
        boolean hasPrefix = name.getNumberOfElements() > 1 && (first.equals("nats") || first.equals("broker"));
        int prefix = prefixOfLogin(name).orElseGet(() -> prefixOf(name, hasPrefix));
        boolean isOption =
                !OF_SPRING.contains(property.name()) && KnownProperties.ALL.hasValue(asProperty(name.subName(prefix)));
        // A config tree also holds files that are read by their paths, such as "operator" and "nats.conf".
        boolean isMisplaced = property.source() instanceof ConfigTreePropertySource
                ? isOption && name.getNumberOfElements() > 1
                : isOption || (hasPrefix && first.equals("nats"));
        if (isMisplaced && !isUsed(property, sources)) {
            throw RefusedNames.unknown(property, prefix);
        }
    }

    /** A login below any other prefix, as in {@code nats-broker.authorization.token}. */
    private static OptionalInt prefixOfLogin(ConfigurationPropertyName name) {
        return IntStream.range(1, name.getNumberOfElements() - 1)
                .filter(i -> LOGINS.contains(name.getElement(i, Form.UNIFORM)))
                .filter(i -> KnownProperties.ALL.hasValue(asProperty(name.subName(i))))
                .findFirst();
    }

    /** In {@code nats.brokr.port}, two elements stand for the prefix, and in {@code nats.port} one. */
    private static int prefixOf(ConfigurationPropertyName name, boolean hasPrefix) {
        if (!hasPrefix) {
            return 0;
        }
        boolean isMisspelled = name.getNumberOfElements() > 2
                && !KnownProperties.ALL.has(asProperty(name.subName(1).chop(1)));
        return isMisspelled ? 2 : 1;
    }

    private static ConfigurationPropertyName asProperty(ConfigurationPropertyName name) {
        return ConfNames.resolve(new WrittenName(WrittenName.ROOT.append(name))).name();
    }

    private static boolean isUsed(WrittenProperty property, PropertySources sources) {
        return Placeholders.in(sources).stream().anyMatch(property::isNamedBy) || hasAlias(property);
    }

    /** An alias of YAML has the origin of its anchor. One key of a block suffices, because a merge can override the others. */
    private static boolean hasAlias(WrittenProperty property) {
        EnumerablePropertySource<?> source = (EnumerablePropertySource<?>) property.source();
        String block = property.name().substring(0, property.name().lastIndexOf('.') + 1);
        Map<Boolean, List<Origin>> isInBlock = Stream.of(source.getPropertyNames())
                .collect(Collectors.partitioningBy(
                        name -> block.isEmpty()
                                ? name.equals(property.name())
                                : name.startsWith(block) && name.indexOf('.', block.length()) < 0,
                        Collectors.flatMapping(
                                name -> Stream.ofNullable(OriginLookup.getOrigin(source, name)), Collectors.toList())));
        return !Collections.disjoint(isInBlock.getOrDefault(true, List.of()), isInBlock.getOrDefault(false, List.of()));
    }
}
