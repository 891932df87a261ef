package dev.natsbroker.broker.config.conf;

import dev.natsbroker.broker.text.NativeText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.apiguardian.api.API;

/** The source of configuration files. */
@API(status = API.Status.STABLE)
@FunctionalInterface
public interface ConfigFiles {

    /**
     * Reads the bytes of a file.
     *
     * @param path the path given on the command line, or an include path resolved against the directory of the including file
     * @throws ConfigException if the file cannot be read
     */
    byte[] read(String path);

    /** Reads from the local file system. */
    static ConfigFiles onDisk() {
        return ConfigFiles::readFromDisk;
    }

    private static byte[] readFromDisk(String path) {
        try {
            Path file = NativeText.path(path);
            if (Files.isDirectory(file)) {
                throw new ConfigException("read " + path + ": is a directory");
            }
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            throw new ConfigException("open " + path + ": no such file or directory");
        } catch (AccessDeniedException e) {
            throw new ConfigException("open " + path + ": permission denied");
        } catch (NativeText.UnencodablePathException e) {
            throw new ConfigException("open " + path + ": " + e.getReason());
        } catch (InvalidPathException e) {
            throw new ConfigException("open " + path + ": invalid argument");
        } catch (IOException e) {
            throw new ConfigException("read " + path + ": " + e.getMessage());
        }
    }
}
