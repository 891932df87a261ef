package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Tells an open file from any other. Only while a file is open does every file system keep its number, and give it to no other file.
 *
 * @param key null if the file system has none
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record FileIdentity(@Nullable Object key) {

    /** That of the file which was just opened at {@code path}. */
    public static FileIdentity of(Path path) {
        try {
            return new FileIdentity(keyOf(path));
        } catch (IOException e) {
            return new FileIdentity(null);
        }
    }

    private static @Nullable Object keyOf(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    /** False only if it is certain that {@code path} does not lead to the file. */
    public boolean isAt(Path path) {
        try {
            Object found = keyOf(path);
            return key == null || key.equals(found);
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }
}
