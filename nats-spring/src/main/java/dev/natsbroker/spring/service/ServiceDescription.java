package dev.natsbroker.spring.service;

import java.util.Map;
import java.util.regex.Pattern;
import org.apiguardian.api.API;
import org.springframework.util.Assert;

/**
 * Describes a service for discovery.
 *
 * @param name letters, digits, {@code -} and {@code _}
 * @param version a semantic version
 * @param description a human-readable description, may be empty
 * @param metadata arbitrary metadata
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record ServiceDescription(String name, String version, String description, Map<String, String> metadata) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+");
    private static final Pattern VERSION =
            Pattern.compile("(0|[1-9]\\d*)\\.(0|[1-9]\\d*)\\.(0|[1-9]\\d*)(-[0-9A-Za-z.-]+)?(\\+[0-9A-Za-z.-]+)?");

    /** Validates the name and version according to ADR-32. */
    public ServiceDescription {
        requireName("service", name);
        Assert.isTrue(
                VERSION.matcher(version).matches(),
                () -> "Version '" + version + "' of service '" + name + "' is not allowed; it must be like 1.0.0");
        metadata = Map.copyOf(metadata);
    }

    static void requireName(String what, String name) {
        Assert.isTrue(
                NAME.matcher(name).matches(),
                () -> "Name '" + name + "' of a " + what
                        + " is not allowed; it must have letters, digits, '-' and '_' only");
    }
}
