package dev.natsbroker.app;

import dev.natsbroker.app.training.TrainingRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Detects whether any Spring property is set. If none is, the broker need not wait for Spring to read its sources, and listens before any
 * Spring class is loaded.
 */
final class SpringSources {
    private static final String[] PREFIXES = {"nats.", "spring.", "management."};
    private static final String[] VARIABLE_PREFIXES = {"NATS_BROKER_", "NATS.BROKER.", "SPRING_", "MANAGEMENT_"};
    private static final String[] AMBIGUOUS_PREFIXES = {"logging.", "server.", "LOGGING_", "SERVER_"};

    private final Path folder;
    private final Collection<String> systemProperties;
    private final Map<String, String> variables;

    /**
     * @param folder the working directory, where Spring Boot looks for {@code application.properties} and {@code config/}
     * @param systemProperties names of the system properties
     * @param variables the environment variables
     */
    SpringSources(Path folder, Collection<String> systemProperties, Map<String, String> variables) {
        this.folder = folder;
        this.systemProperties = systemProperties;
        this.variables = variables;
    }

    static SpringSources ofThisProcess() {
        return new SpringSources(Path.of(""), System.getProperties().stringPropertyNames(), System.getenv());
    }

    /** Never for a training run: it inherits the sources of a running server, and must not take that one's name, routes or files. */
    boolean present() {
        if (systemProperties.contains(TrainingRun.PROPERTY)) {
            return false;
        }
        return variables.entrySet().stream().anyMatch(SpringSources::isForSpring)
                || systemProperties.stream().anyMatch(name -> startsWithAny(name, PREFIXES))
                || ambiguousNames().stream().anyMatch(CommonProperties::isOfLog)
                || holdsApplicationFile(folder)
                || Files.isDirectory(folder.resolve("config")) && holdsApplicationFile(folder.resolve("config"));
    }

    /** The warnings about properties that have no effect, and are no reason to start Spring. */
    List<String> unused() {
        List<String> warnings = new ArrayList<>();
        for (String name : ambiguousNames()) {
            CommonProperties.warningAbout(name, true).ifPresent(warnings::add);
        }
        return warnings;
    }

    /** The names that Spring Boot would read, but that other programs use too. */
    private List<String> ambiguousNames() {
        List<String> names = new ArrayList<>();
        for (String name : systemProperties) {
            if (startsWithAny(name, AMBIGUOUS_PREFIXES)) {
                names.add(name);
            }
        }
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            if (startsWithAny(variable.getKey(), AMBIGUOUS_PREFIXES)
                    && !ServiceLinks.isServiceLink(variable.getKey(), variable.getValue())) {
                names.add(variable.getKey());
            }
        }
        return names;
    }

    private static boolean isForSpring(Map.Entry<String, String> variable) {
        return startsWithAny(variable.getKey().toUpperCase(Locale.ROOT), VARIABLE_PREFIXES)
                && !ServiceLinks.isServiceLink(variable.getKey(), variable.getValue());
    }

    private static boolean startsWithAny(String name, String[] prefixes) {
        for (String prefix : prefixes) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    private static boolean holdsApplicationFile(Path folder) {
        for (String ending : new String[] {".properties", ".yaml", ".yml"}) {
            if (Files.exists(folder.resolve("application" + ending))) {
                return true;
            }
        }
        return holdsFileInAFolderBelow(folder);
    }

    /** Spring Boot also reads {@code config/<any directory>/application.properties}. An unreadable directory counts as empty. */
    private static boolean holdsFileInAFolderBelow(Path folder) {
        if (!folder.endsWith("config") || !Files.isReadable(folder)) {
            return false;
        }
        try (Stream<Path> children = Files.list(folder)) {
            return children.filter(Files::isDirectory).anyMatch(SpringSources::holdsApplicationFile);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
