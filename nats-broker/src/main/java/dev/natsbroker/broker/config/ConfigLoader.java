package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.ConfigDocument;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.conf.ConfigParser;
import dev.natsbroker.broker.config.reader.OptionsReader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads nats.conf files into options.
 *
 * <p>All errors of a file are reported together. Values are validated individually, as with nats-server's {@code -t};
 * {@link BrokerOptions#validate()} checks the options against each other. Not thread-safe.
 */
public final class ConfigLoader {
    private final ConfigFiles files;
    private final Function<String, @Nullable String> environment;
    private final ConfigParser parser;
    private final MappingCheck mappingCheck;

    /**
     * Creates a loader.
     *
     * @param files the source of configuration files
     * @param environment value of an environment variable, null if it is not set
     * @param mappingCheck compiles subject mappings to detect invalid ones
     */
    public ConfigLoader(ConfigFiles files, Function<String, @Nullable String> environment, MappingCheck mappingCheck) {
        this.files = files;
        this.environment = environment;
        this.parser = new ConfigParser(files, environment);
        this.mappingCheck = mappingCheck;
    }

    /** A loader for the files and the environment of this process. */
    public static ConfigLoader ofProcess(MappingCheck mappingCheck) {
        return new ConfigLoader(ConfigFiles.onDisk(), System::getenv, mappingCheck);
    }

    /**
     * Loads a file on top of base options.
     *
     * @param path path of the file
     * @param base values for what the file does not set
     * @throws ConfigException if the file cannot be read or has errors
     */
    public LoadedConfig load(String path, BrokerOptions base) {
        try {
            return read(parser.parseFile(path), base);
        } catch (OutOfMemoryError e) {
            throw new ConfigException(
                    "read " + path + ": too large for the memory of this JVM; is it a configuration file?");
        }
    }

    /**
     * Loads a string in the configuration file format.
     *
     * @throws ConfigException if the text has errors
     */
    public LoadedConfig loadText(String text, BrokerOptions base) {
        return read(parser.parseText(text), base);
    }

    /** The source of configuration files. */
    ConfigFiles files() {
        return files;
    }

    private LoadedConfig read(ConfigDocument document, BrokerOptions base) {
        return new OptionsReader(document, base, files, environment, mappingCheck).read();
    }
}
