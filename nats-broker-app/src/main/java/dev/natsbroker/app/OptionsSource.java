package dev.natsbroker.app;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CommandLine;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.LoadedConfig;
import dev.natsbroker.broker.config.WeightedDestination;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.conf.ConfigSources;
import dev.natsbroker.broker.subject.MappingTable;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/** Loads the server options from, highest precedence first, flags, the configuration file and Spring properties. Reread on reload. */
final class OptionsSource {
    private final CommandLine commandLine;
    private final ConfigLoader loader = ConfigLoader.ofProcess(OptionsSource::checkMapping);

    OptionsSource(CommandLine commandLine) {
        this.commandLine = commandLine;
    }

    /**
     * Loads the options, together with any warnings about the file.
     *
     * @param base the options that apply where neither flags nor file set a value
     * @throws UnusableOptionsException if they cannot be read, with a message for the operator
     */
    LoadedConfig load(BrokerOptions base) {
        return load(base, commandLine.configFile());
    }

    /** The same with another file than that of the command line. */
    LoadedConfig load(BrokerOptions base, @Nullable String file) {
        try {
            return commandLine.load(loader, base, file);
        } catch (ConfigException e) {
            throw new UnusableOptionsException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Reads the options through {@code files}.
     *
     * @throws ConfigException if they cannot be read
     */
    BrokerOptions read(ConfigFiles files, BrokerOptions base) {
        return commandLine
                .load(new ConfigLoader(files, System::getenv, OptionsSource::checkMapping), base)
                .options();
    }

    /** What {@link #load} has read. The file of the command line counts as empty even if it has comments. */
    ConfigSources sourcesOf(LoadedConfig loaded) {
        String file = commandLine.configFile();
        return file != null && loaded.empty() ? loaded.sources().andEmpty(Path.of(file)) : loaded.sources();
    }

    /** Whether there is a configuration file, which may have changed since it was read. */
    boolean hasFile() {
        return commandLine.configFile() != null;
    }

    private static void checkMapping(String source, List<WeightedDestination> destinations) {
        MappingTable.Builder table = MappingTable.builder(new SplittableRandom());
        destinations.forEach(to -> table.add(source, to.destination(), to.weightPercent(), to.cluster()));
        table.build();
    }
}
