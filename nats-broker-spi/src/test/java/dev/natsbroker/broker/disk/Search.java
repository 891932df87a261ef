package dev.natsbroker.broker.disk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** Searches files for bytes that must not be in them. */
public final class Search {

    private Search() {}

    public static List<Path> filesWith(String text, SimulatedDisk disk) {
        return filesWith(text, disk, disk.files(any -> true));
    }

    /** A file that is deleted meanwhile holds nothing. */
    public static List<Path> filesWith(String text, Disk disk, List<Path> files) {
        return files.stream().filter(file -> holds(disk, file, text)).toList();
    }

    private static boolean holds(Disk disk, Path file, String text) {
        try {
            return new String(disk.read(file), StandardCharsets.ISO_8859_1).contains(text);
        } catch (NoSuchFileException e) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
