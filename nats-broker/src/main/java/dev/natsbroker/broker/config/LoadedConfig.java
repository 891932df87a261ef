package dev.natsbroker.broker.config;

import java.util.List;

/**
 * Options that were read from a file.
 *
 * @param options the options
 * @param warnings settings that were accepted but should be changed; they fail a configuration test
 * @param notes log messages about settings that are valid but may be surprising
 * @param empty whether the file sets nothing; it may be in the middle of being written, so it must not be reloaded
 */
public record LoadedConfig(BrokerOptions options, List<String> warnings, List<String> notes, boolean empty) {

    /** Copies the lists. */
    public LoadedConfig {
        warnings = List.copyOf(warnings);
        notes = List.copyOf(notes);
    }

    /** Creates a result without notes. */
    public LoadedConfig(BrokerOptions options, List<String> warnings) {
        this(options, warnings, List.of(), false);
    }

    /** Returns a copy with the given options. */
    LoadedConfig withOptions(BrokerOptions newOptions) {
        return new LoadedConfig(newOptions, warnings, notes, empty);
    }
}
