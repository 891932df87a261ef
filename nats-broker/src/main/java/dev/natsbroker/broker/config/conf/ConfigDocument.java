package dev.natsbroker.broker.config.conf;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A parsed configuration file.
 *
 * @param file path of the file as it was given; empty for text without a file
 * @param values top-level values by key, in the order of the file
 * @param notes informational messages for the author of the file
 * @param sources the file, its includes and their variables
 */
public record ConfigDocument(String file, Map<String, ConfigValue> values, List<String> notes, ConfigSources sources) {

    /** Copies the collections. */
    public ConfigDocument {
        notes = List.copyOf(notes);
        values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
    }

    /** Creates a document without notes. */
    public ConfigDocument(String file, Map<String, ConfigValue> values) {
        this(file, values, List.of(), ConfigSources.NONE);
    }

    /** {@code sha256:} and the hash of the values written as JSON, equal to nats-server's for the same file. */
    public String digest() {
        return ConfigDigest.of(values);
    }
}
