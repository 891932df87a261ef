package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigSources;
import java.util.List;
import org.apiguardian.api.API;

/**
 * Options that were read from a file.
 *
 * @param options the options
 * @param warnings settings that were accepted but should be changed; they fail a configuration test
 * @param notes log messages about settings that are valid but may be surprising
 * @param empty whether the file sets nothing; it may be in the middle of being written, so it must not be reloaded
 * @param sources for the broker's own use
 */
public record LoadedConfig(
        BrokerOptions options,
        List<String> warnings,
        List<String> notes,
        boolean empty,
        @API(status = API.Status.INTERNAL) ConfigSources sources) {

    /**
     * Copies the lists.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public LoadedConfig {
        warnings = List.copyOf(warnings);
        notes = List.copyOf(notes);
    }

    /** Creates a result without notes. */
    public LoadedConfig(BrokerOptions options, List<String> warnings) {
        this(options, warnings, List.of(), false, ConfigSources.NONE);
    }

    /** Returns a copy with the given options. */
    LoadedConfig withOptions(BrokerOptions newOptions) {
        return new LoadedConfig(newOptions, warnings, notes, empty, sources);
    }
}
