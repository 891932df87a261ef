package dev.natsbroker.app.upgrade.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The tests of a release's module that differ from today's: in their source, in a fixture that they use directly or indirectly, or in a file that they
 * read. Today's suites run the other tests unchanged. In case of doubt, a test counts as changed.
 */
final class ChangedTests {
    private static final String CLASSES = "target/test-classes";
    private static final Pattern TEST_SOURCE = Pattern.compile(".*/src/test/java/(.*)\\.java");

    /** A string constant that leads out of the module, for example to the manual. In a class file, a constant follows its length. */
    private static final Pattern PARENT_FOLDER = Pattern.compile("\\x00\\x02\\.\\.|\\x00.\\.\\./", Pattern.DOTALL);

    private static final Pattern SPRING_COMPONENT =
            Pattern.compile("Lorg/springframework/(stereotype/\\w+|[\\w/]*(Configuration|Application|Controller));");

    private final List<Path> folders = new ArrayList<>();
    private final Set<String> changedClasses = new HashSet<>();
    private final Set<String> changedFileNames = new HashSet<>();
    private boolean areAllChanged;

    /**
     * Reads the compiled tests of the module and of its siblings, which share fixtures.
     *
     * @param module the module's folder in the built checkout of the release
     * @param changes the files of that checkout that have since been modified or removed
     */
    ChangedTests(Path module, List<Path> changes) throws IOException {
        folders.add(module.resolve(CLASSES));
        boolean isSample = module.resolve("..").normalize().endsWith("samples");
        try (Stream<Path> siblings = Files.list(module.resolve(isSample ? "../.." : ".."))) {
            siblings.map(sibling -> sibling.resolve(CLASSES)).sorted().forEach(folders::add);
        }
        for (Path change : changes) {
            Matcher source = TEST_SOURCE.matcher(change.toString().replace('\\', '/'));
            if (source.matches()) {
                changedClasses.add(source.group(1));
                areAllChanged |= isFoundWithoutReference(source.group(1));
            } else if (change.startsWith(module.resolve(isSample ? "src" : "src/test"))) {
                addFile(String.valueOf(change.getFileName())); // a sample's main code comes from the release too
            }
        }
    }

    /** Spring scans for components, and JUnit loads the extensions that a service file names. */
    private boolean isFoundWithoutReference(String internalName) throws IOException {
        Path compiled = folders.get(0).resolve(internalName + ".class");
        if (Files.exists(compiled)
                && SPRING_COMPONENT.matcher(CompiledTests.read(compiled)).find()) {
            return true;
        }
        Path services = folders.get(0).resolve("META-INF/services");
        try (Stream<Path> files = Files.exists(services) ? Files.list(services) : Stream.empty()) {
            return files.anyMatch(file -> CompiledTests.read(file).contains(internalName.replace('/', '.')));
        }
    }

    /** A file that no class names is found in another way, as a configuration is, and any test may depend on it. */
    private void addFile(String name) throws IOException {
        changedFileNames.add(name);
        try (Stream<Path> files = Files.walk(folders.get(0))) {
            areAllChanged |= files.filter(file -> file.toString().endsWith(".class"))
                    .noneMatch(file -> CompiledTests.read(file).contains(name));
        }
    }

    boolean contains(String className) {
        return areAllChanged || reachesAChange(className.replace('.', '/'), new HashSet<>());
    }

    private boolean reachesAChange(String internalName, Set<String> visited) {
        if (!visited.add(internalName)) {
            return false;
        }
        return changedClasses.contains(internalName.replaceFirst("\\$.*", ""))
                || folders.stream()
                        .map(folder -> folder.resolve(internalName + ".class"))
                        .filter(Files::exists)
                        .limit(1)
                        .anyMatch(file -> usesAChange(CompiledTests.read(file), visited));
    }

    private boolean usesAChange(String content, Set<String> visited) {
        return PARENT_FOLDER.matcher(content).find()
                || changedFileNames.stream().anyMatch(content::contains)
                || CompiledTests.OWN_CLASS
                        .matcher(content)
                        .results()
                        .anyMatch(used -> reachesAChange(used.group(), visited));
    }
}
