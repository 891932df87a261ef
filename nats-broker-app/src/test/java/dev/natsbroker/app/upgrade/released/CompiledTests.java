package dev.natsbroker.app.upgrade.released;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A folder of compiled tests. They are read as files, because some can no longer be loaded. */
record CompiledTests(Path folder) {
    private static final String SUFFIX = ".class";

    /** The names that Surefire takes for tests. */
    private static final Pattern TEST = Pattern.compile("(Test[^$]*|[^$]*(Test|Tests|TestCase))\\.class");

    static final Pattern OWN_CLASS = Pattern.compile("dev/natsbroker/[\\w/$]+");
    private static final Pattern CLIENT =
            Pattern.compile("java/net/(Socket\\b|http/)|io/nats/client/Connection\\b|com/hivemq/|org/eclipse/paho/");

    List<String> names() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(
                            file -> TEST.matcher(file.getFileName().toString()).matches())
                    .map(file -> folder.relativize(file).toString().replace(File.separatorChar, '.'))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .sorted()
                    .toList();
        }
    }

    /** Whether the class uses a socket or a client library, by itself or through other classes of this folder. */
    boolean connectsToAServer(String className) {
        return reachesAClient(className.replace('.', '/'), new HashSet<>());
    }

    private boolean reachesAClient(String internalName, Set<String> visited) {
        Path file = folder.resolve(internalName + SUFFIX);
        if (!visited.add(internalName) || !Files.exists(file)) {
            return false;
        }
        String content = read(file); // a class file has the names of the classes that it uses as plain text
        return CLIENT.matcher(content).find()
                || OWN_CLASS.matcher(content).results().anyMatch(used -> reachesAClient(used.group(), visited));
    }

    static String read(Path file) {
        try {
            return Files.readString(file, ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
