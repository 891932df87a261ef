package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.ConfNames.ACCOUNT;
import static dev.natsbroker.autoconfigure.broker.ConfNames.LEAF_NODES;
import static dev.natsbroker.autoconfigure.broker.ConfNames.PERMISSIONS;
import static dev.natsbroker.autoconfigure.broker.ConfNames.PORT;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ObjectUtils;

/** Expands {@code nats.conf} shorthands for a block or for two properties, such as {@code jetstream: true} and {@code listen}. */
final class ShortForms {
    private static final Pattern SUBJECTS = Pattern.compile(
            "(" + PERMISSIONS + "/(?:publish|subscribe)|/cluster/permissions/(?:import|export))(/\\d+)?");
    private static final Pattern JETSTREAM = Pattern.compile("(" + ACCOUNT + ")?/jetstream");
    private static final Pattern LISTEN = Pattern.compile("(" + PORT + ")?/listen");
    private static final Pattern OCSP_PEER = Pattern.compile("(" + PORT + ")?/tls/ocsppeer|/(?:mqtt|console)/ocsppeer");
    private static final Pattern VERIFY = Pattern.compile("(" + PORT + ")?/tls/verify");
    private static final Pattern COMPRESSION =
            Pattern.compile("(/cluster|" + LEAF_NODES + "|" + ConfNames.REMOTE + ")/compression");
    private static final Pattern EMPTY_ACCOUNT = Pattern.compile(ACCOUNT);
    private static final Pattern TRACE = Pattern.compile(ACCOUNT + "/msgtrace");
    private static final Pattern LATENCY = Pattern.compile(ACCOUNT + "/exports/\\d+/latency");
    private static final Pattern PERCENT = Pattern.compile(
            "(" + ACCOUNT + ")?/(mappings/\\d+/destinations/\\d+/weight|(exports/\\d+/latency|msgtrace)/sampling)");
    private static final Pattern MAPPING_BY_SOURCE = Pattern.compile("(" + ACCOUNT + ")?/mappings/(?!\\d+(/|$)).*");
    private static final Pattern LEAF_LOGIN = Pattern.compile(LEAF_NODES + "/authorization/.*");
    private static final Pattern ADDRESS = Pattern.compile("(?:(?:\\[([^]]+)]|([^:@/\\[\\]]*)):)?(-1|\\d{1,5})");

    private final WrittenName name;
    private final String path;
    private final ConfigurationProperty property;
    private final PlaceholdersResolver placeholders;

    /** @param name the property name after translation by {@link ConfNames} */
    ShortForms(WrittenName name, ConfigurationProperty property, PlaceholdersResolver placeholders) {
        this.name = name;
        this.path = name.path();
        this.property = property;
        this.placeholders = placeholders;
    }

    /**
     * The expanded values by name, or the property's own value if it is not a short form.
     *
     * @throws IllegalArgumentException if it is a nats.conf form that properties do not support
     */
    Map<ConfigurationPropertyName, Object> expand() {
        refuseFormsOfTheFile();
        Matcher subjects = SUBJECTS.matcher(path);
        if (subjects.matches() && (subjects.group(2) != null || !text().isEmpty())) {
            return Map.of(
                    name.replace(subjects.end(1), subjects.end(1), "allow").name(), property.getValue());
        } else if (is(LISTEN)) {
            return address("host", "port");
        } else if (path.equals("/http") || path.equals("/https")) {
            return address("http-host", path.substring(1) + "-port");
        } else if (is(JETSTREAM)) {
            return jetStream();
        } else if (is(OCSP_PEER)) {
            return child("verify", property.getValue());
        } else if (is(VERIFY) && text().equalsIgnoreCase("optional")) {
            // The released property is a boolean.
            return Map.of(name.name(), false, name.name().getParent().append("verify-optional"), true);
        } else if (is(COMPRESSION)) {
            return child("mode", text());
        } else if (path.equals("/ocsp")) {
            return child("mode", staplingMode());
        } else if (is(EMPTY_ACCOUNT) && text().isEmpty()) {
            // Spring Boot skips an empty block. The nkey has no effect, so it overrides nothing.
            return child("nkey", "");
        } else if (is(PERCENT)) {
            return percent();
        }
        String main = path.equals("/resolver") ? "type" : is(TRACE) ? "dest" : is(LATENCY) ? "subject" : null;
        return main == null || text().isEmpty() || text().equals("false")
                ? unchanged()
                : child(main, property.getValue());
    }

    private void refuseFormsOfTheFile() {
        if (is(MAPPING_BY_SOURCE)) {
            throw refused("is not in a list; write mappings: [{source: \"a.*\", destination: \"b.*\"}]");
        }
        if (is(LEAF_LOGIN)) {
            throw refused(
                    "is not a property; write a single user as a list, too: leaf-nodes.users: [{user: a, password: b, account: A}]");
        }
    }

    private Map<ConfigurationPropertyName, Object> address(String host, String port) {
        if (text().isEmpty()) {
            return Map.of();
        }
        Matcher address = ADDRESS.matcher(text());
        if (!address.matches()) {
            throw refused("is not an address; write host:port, \"[::1]:4222\" or a port");
        }
        ConfigurationPropertyName block = name.name().getParent();
        String given = address.group(1) == null ? address.group(2) : address.group(1);
        return given == null || given.isEmpty()
                ? Map.of(block.append(port), address.group(3))
                : Map.of(block.append(host), given, block.append(port), address.group(3));
    }

    /** An empty block enables JetStream, as in nats.conf. An empty environment variable has no effect. */
    private Map<ConfigurationPropertyName, Object> jetStream() {
        return switch (text().toLowerCase(Locale.ROOT)) {
            case "" -> isVariable() ? Map.of() : child("enabled", true);
            case "enabled", "enable" -> child("enabled", true);
            case "disabled", "disable" -> child("enabled", false);
            default -> child("enabled", property.getValue());
        };
    }

    private boolean isVariable() {
        return property.getValue().toString().contains("${")
                || (property.getOrigin() instanceof PropertySourceOrigin origin
                        && origin.getPropertySource() instanceof SystemEnvironmentPropertySource);
    }

    private String staplingMode() {
        return switch (text().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> "auto";
            case "false", "no", "off" -> "never";
            default -> text();
        };
    }

    private Map<ConfigurationPropertyName, Object> percent() {
        if (path.endsWith("/latency/sampling") && text().equalsIgnoreCase("headers")) {
            return Map.of(name.name(), "0");
        }
        return text().matches("\\d+%") ? Map.of(name.name(), text().replace("%", "")) : unchanged();
    }

    private Map<ConfigurationPropertyName, Object> unchanged() {
        return Map.of(name.name(), property.getValue());
    }

    private Map<ConfigurationPropertyName, Object> child(String key, Object value) {
        return Map.of(name.name().append(key), value);
    }

    private boolean is(Pattern pattern) {
        return pattern.matcher(path).matches();
    }

    /** The value with its placeholders resolved; empty for an empty block. */
    private String text() {
        Object value = placeholders.resolvePlaceholders(property.getValue());
        return ObjectUtils.isEmpty(value) ? "" : String.valueOf(value).strip();
    }

    private IllegalArgumentException refused(String problem) {
        return new IllegalArgumentException(WrittenName.show(property.getName(), property) + " " + problem);
    }
}
