package dev.natsbroker.broker.config.conf;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apiguardian.api.API;

/**
 * What one reading of a configuration has found. A file that is being written or mounted is empty or missing for a moment, and a reload must
 * not take that for the removal of its logins. Links in the paths are not followed, because Kubernetes updates a volume by replacing a link.
 *
 * @param supplying the files that have supplied options
 * @param empty the files that the configuration refers to, and that were empty or missing
 * @param variables the environment variables that the files refer to
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record ConfigSources(Set<Path> supplying, Set<Path> empty, Set<String> variables) {
    public static final ConfigSources NONE = new ConfigSources(Set.of(), Set.of(), Set.of());

    /** Copies the sets, and makes the paths comparable. */
    public ConfigSources {
        supplying = absolute(supplying);
        empty = absolute(empty);
        variables = Set.copyOf(variables);
    }

    private static Set<Path> absolute(Set<Path> files) {
        Set<Path> absolute = new HashSet<>();
        for (Path file : files) {
            absolute.add(file.toAbsolutePath().normalize());
        }
        return Set.copyOf(absolute);
    }

    public ConfigSources and(ConfigSources other) {
        return new ConfigSources(
                union(supplying, other.supplying), union(empty, other.empty), union(variables, other.variables));
    }

    public ConfigSources andEmpty(Path file) {
        return new ConfigSources(supplying, union(empty, Set.of(file)), variables);
    }

    private static <T> Set<T> union(Set<T> first, Set<T> second) {
        Set<T> both = new HashSet<>(first);
        both.addAll(second);
        return both;
    }

    /** @throws ConfigException if a file that has supplied options in force is among the empty ones */
    public void requireFilesOf(ConfigSources inForce) {
        List<Path> lost = empty.stream().filter(inForce.supplying::contains).toList();
        if (!lost.isEmpty()) {
            throw new ConfigException(lossOf(lost));
        }
    }

    public static String lossOf(List<Path> files) {
        return files.stream()
                        .sorted()
                        .map(file -> file + " is missing or empty")
                        .collect(Collectors.joining(", "))
                + ", but has supplied options until now; to remove a file on purpose, remove the"
                + " include, import or property that refers to it, or restart the server";
    }
}
