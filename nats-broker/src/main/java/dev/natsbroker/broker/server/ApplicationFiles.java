package dev.natsbroker.broker.server;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.conf.ConfigDocument;
import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.config.conf.ConfigFiles;
import dev.natsbroker.broker.config.conf.ConfigParser;
import dev.natsbroker.broker.config.conf.ConfigSources;
import dev.natsbroker.broker.runtime.FileKinds;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The files from which an application has loaded its broker's options. The options name only the main file, so this reads it again. Guarded by
 * the lock of starts and reloads.
 */
final class ApplicationFiles {
    private ConfigSources inForce = ConfigSources.NONE;
    private @Nullable String digest;

    void applied(BrokerOptions options) {
        if (isReadAgain(options)) {
            digest = options.process().configDigest();
            ConfigDocument document = read(options.process().configFile());
            inForce = document == null ? ConfigSources.NONE : document.sources();
        }
    }

    /** @throws ConfigException if a file that has supplied options is empty now */
    void require(BrokerOptions wanted) {
        Path file = wanted.process().configFile();
        ConfigDocument document = isReadAgain(wanted) ? read(file) : null;
        if (file == null || document == null) {
            return;
        }
        // The writer may have finished since the application has read the file.
        boolean wasEmpty = !document.values().isEmpty()
                && new ConfigDocument("", Map.of())
                        .digest()
                        .equals(wanted.process().configDigest());
        (wasEmpty ? document.sources().andEmpty(file) : document.sources()).requireFilesOf(inForce);
    }

    /** Not for options that are derived from those in force, as when a certificate is renewed. */
    private boolean isReadAgain(BrokerOptions options) {
        return !Objects.equals(digest, options.process().configDigest());
    }

    /** Null also if the application has read the file from another source, or with variables of its own. */
    private static @Nullable ConfigDocument read(@Nullable Path file) {
        if (file == null) {
            return null;
        }
        try {
            return new ConfigParser(ApplicationFiles::readAgain, System::getenv).parseFile(file.toString());
        } catch (ConfigException e) {
            return null;
        }
    }

    private static byte[] readAgain(String name) {
        if (FileKinds.isPipe(Path.of(name))) {
            throw new ConfigException(name + " can be read only once");
        }
        return ConfigFiles.onDisk().read(name);
    }
}
