package dev.natsbroker.autoconfigure.binding;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.OriginLookup;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.StringUtils;

/** A property below {@code nats}, or such an environment variable, as its source spells it. */
public record WrittenProperty(String name, PropertySource<?> source) {
    /** What Kubernetes and Docker set for any service whose name begins with nats, and the variables of the server's launcher. */
    private static final Pattern OF_PLATFORM =
            Pattern.compile(".*_SERVICE_(HOST|PORT(_.*)?)|.*_PORT_\\d+_(TCP|UDP|SCTP)(_.*)?|NATS_(ENV|SERVER)_.*");

    private static final Pattern ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");

    public boolean isVariable() {
        return source instanceof SystemEnvironmentPropertySource && name.indexOf('.') < 0;
    }

    public boolean isOfPlatform() {
        return OF_PLATFORM.matcher(name).matches()
                || (name.endsWith("_PORT")
                        && ADDRESS.matcher(String.valueOf(source.getProperty(name)))
                                .matches());
    }

    /** Without a value that has become a part of the name, as in {@code --nats.password:secret}. */
    public String printableName() {
        return name.replaceFirst("(?s)^((?:\\[[^]]*]|[\\w.-])*+).+", "$1...");
    }

    List<String> elements() {
        return elementsOf(printableName(), isVariable() ? '_' : '.');
    }

    /** Equal to one of the {@link #keysOf} a name that finds this property. */
    String key() {
        return isVariable() ? variableOf(elementsOf(name, '_'), "") : keyOf(elementsOf(name, '.'));
    }

    /** An environment variable leaves out all dashes, or has an underscore for each. */
    static Stream<String> keysOf(String name) {
        List<String> elements = elementsOf(name, '.');
        return Stream.of(keyOf(elements), variableOf(elements, ""), variableOf(elements, "_"));
    }

    public boolean isWithin(String block) {
        String separator = isVariable() ? "_" : ".";
        String own = key() + separator;
        return keysOf(block).anyMatch(key -> own.startsWith(key + separator));
    }

    /** Whether a placeholder with this name finds the property. */
    public boolean isNamedBy(String placeholder) {
        return keysOf(placeholder).anyMatch(key()::equals);
    }

    String origin() {
        Origin origin = isVariable() || !printableName().equals(name) ? null : OriginLookup.getOrigin(source, name);
        return origin == null ? source.getName() : origin.toString();
    }

    /** Without the index of a list, which is read as a whole. */
    private static List<String> elementsOf(String name, char separator) {
        ConfigurationPropertyName parsed = ConfigurationPropertyName.adapt(name, separator);
        int count = parsed.getNumberOfElements();
        boolean isIndexed = parsed.getLastElement(ConfigurationPropertyName.Form.ORIGINAL)
                .chars()
                .allMatch(Character::isDigit);
        return IntStream.range(0, isIndexed ? count - 1 : count)
                .mapToObj(i -> parsed.getElement(i, ConfigurationPropertyName.Form.ORIGINAL))
                .toList();
    }

    private static String keyOf(List<String> elements) {
        return elements.stream().map(WrittenProperty::letters).collect(Collectors.joining("."));
    }

    static String variableOf(List<String> elements, String dash) {
        return String.join("_", elements).replace("-", dash).toUpperCase(Locale.ROOT);
    }

    static String letters(String text) {
        return StringUtils.deleteAny(text, "-_.[]").toLowerCase(Locale.ROOT);
    }
}
