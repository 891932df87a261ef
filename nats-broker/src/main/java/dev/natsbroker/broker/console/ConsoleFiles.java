package dev.natsbroker.broker.console;

import java.io.File;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.FileSystemNotFoundException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The files of the page. All are read at startup, so a request never waits for a disk, and its path is only a key. Immutable. */
public final class ConsoleFiles {
    static final String INDEX = "index.html";

    private static final String FOLDER = "META-INF/nats-console/";

    private final Map<String, ConsoleFile> byName = new HashMap<>();

    /** @throws IOException if the page is not on the class path, or cannot be read */
    public ConsoleFiles(ClassLoader loader) throws IOException {
        URL index = loader.getResource(FOLDER + INDEX);
        if (index == null) {
            throw new IOException(
                    "its page is not on the class path. An application needs the dependency dev.natsbroker:nats-console."
                            + " In a checkout, install Node.js 26 or later with npm, and run `mvn -DskipTests package`");
        }
        if (index.openConnection() instanceof JarURLConnection jar) {
            readJar(jar);
        } else {
            readFolder(folderOf(index));
        }
    }

    private void readJar(JarURLConnection connection) throws IOException {
        connection.setUseCaches(false); // a cached jar is shared, and must not be closed
        try (JarFile jar = connection.getJarFile()) {
            for (JarEntry entry : Collections.list(jar.entries())) {
                if (entry.getName().startsWith(FOLDER) && !entry.isDirectory()) {
                    add(
                            entry.getName().substring(FOLDER.length()),
                            jar.getInputStream(entry).readAllBytes());
                }
            }
        }
    }

    private static Path folderOf(URL index) throws IOException {
        try {
            return Objects.requireNonNull(Path.of(index.toURI()).getParent());
        } catch (URISyntaxException | FileSystemNotFoundException e) {
            throw new IOException(index + " is neither in a jar nor in a directory", e);
        }
    }

    private void readFolder(Path folder) throws IOException {
        try (Stream<Path> found = Files.walk(folder)) {
            for (Path file : found.filter(Files::isRegularFile).toList()) {
                add(folder.relativize(file).toString().replace(File.separatorChar, '/'), Files.readAllBytes(file));
            }
        }
    }

    private void add(String name, byte[] content) {
        byName.put(name, ConsoleFile.of(name, content));
    }

    @Nullable
    ConsoleFile find(String name) {
        return byName.get(name);
    }
}
