package dev.natsbroker.autoconfigure.broker;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.util.StringUtils;

/** The name of a property below {@code nats.broker}, as a path that patterns can match whatever its spelling. */
record WrittenName(ConfigurationPropertyName name) {
    static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of(NatsBrokerProperties.PREFIX);

    /** The path, such as {@code /leafnodes/remotes/0/url}: each element follows a slash, in lower case and without dashes or underscores. */
    String path() {
        StringBuilder path = new StringBuilder();
        for (int i = ROOT.getNumberOfElements(); i < name.getNumberOfElements(); i++) {
            path.append('/').append(name.getElement(i, Form.UNIFORM).replace('/', '_'));
        }
        return path.toString();
    }

    /** The path of a name such as {@code auth-callout.users}. */
    static String pathOf(String elements) {
        return "/" + elements.replace("-", "").replace("_", "").replace('.', '/');
    }

    /** Returns a name in which {@code elements} replace the elements between two offsets of the path. */
    WrittenName replace(int start, int end, String elements) {
        ConfigurationPropertyName rest = name.subName(elementAt(end));
        ConfigurationPropertyName replaced = name.chop(elementAt(start)).append(elements);
        return new WrittenName(rest.isEmpty() ? replaced : replaced.append(rest));
    }

    private int elementAt(int offset) {
        return ROOT.getNumberOfElements() + StringUtils.countOccurrencesOf(path().substring(0, offset), "/");
    }

    /** Formats a name and the origin of its value for error messages. The value itself may be a secret. */
    static String show(ConfigurationPropertyName name, ConfigurationProperty property) {
        String text = IntStream.range(0, name.getNumberOfElements())
                .mapToObj(i -> (name.chop(i + 1).isLastElementIndexed() ? "[%s]" : ".%s")
                        .formatted(name.getElement(i, Form.ORIGINAL)))
                .collect(Collectors.joining())
                .substring(1);
        return property.getOrigin() == null ? text : text + " (" + property.getOrigin() + ")";
    }
}
