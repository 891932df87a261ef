package dev.natsbroker.autoconfigure.client;

import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entries of {@code nats.options} in the form that the client library expects. The library silently ignores unknown names. */
final class OtherOptions extends Properties {
    private static final long serialVersionUID = 1L;
    private static final Logger log = LoggerFactory.getLogger(OtherOptions.class);
    private static final String LIBRARY_PREFIX = "io.nats.client.";

    /** Warns once per name and connection, because options are rebuilt on each connection attempt. */
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private final transient Set<String> unknown = new TreeSet<>();

    OtherOptions(Map<String, String> options) {
        options.forEach((name, value) -> {
            // Most of the library's names have its prefix, but not all.
            setProperty(name, value);
            setProperty(LIBRARY_PREFIX + name, value);
        });
        unknown.addAll(options.keySet());
    }

    @Override
    public @Nullable String getProperty(String name) {
        unknown.remove(name);
        if (name.startsWith(LIBRARY_PREFIX)) {
            unknown.remove(name.substring(LIBRARY_PREFIX.length()));
        }
        return super.getProperty(name);
    }

    /** The names that the library has not read. */
    Set<String> unknown() {
        return unknown;
    }

    void warnOfUnknown(String connection) {
        for (String name : unknown) {
            if (WARNED.add(connection + ' ' + name)) {
                log.warn(
                        "NATS connection '{}': nats.options.{} has no effect, since the client library has no option {}{}",
                        connection,
                        name,
                        LIBRARY_PREFIX,
                        name);
            }
        }
    }
}
