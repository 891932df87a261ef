package dev.natsbroker.autoconfigure.docker.compose;

import java.io.File;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.YamlMapFactoryBean;
import org.springframework.boot.docker.compose.core.DockerComposeFile;
import org.springframework.boot.docker.compose.core.RunningService;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;
import org.springframework.util.PropertyPlaceholderHelper;

/**
 * What a compose file says of its services, where Docker's responses do not include it. Variables are resolved from the
 * environment of this process and from the {@code .env} file next to the compose file.
 */
final class ComposeFile {
    private static final Logger log = LoggerFactory.getLogger(ComposeFile.class);
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|[^\\s\"'])+");
    private static final Pattern QUOTES = Pattern.compile("\"([^\"]*)\"|'([^']*)'");
    private static final PropertyPlaceholderHelper VARIABLES =
            new PropertyPlaceholderHelper("${", "}", ":-", null, true);

    private static final ComposeFile EMPTY = new ComposeFile(Map.of(), new Properties());

    private final Map<?, ?> services;
    private final Properties env;

    private ComposeFile(Map<?, ?> services, Properties env) {
        this.services = services;
        this.env = env;
    }

    /** The file of a service; empty if it cannot be read. */
    static ComposeFile of(RunningService service) {
        DockerComposeFile file = service.composeFile();
        if (file == null) {
            return EMPTY;
        }
        try {
            YamlMapFactoryBean yaml = new YamlMapFactoryBean();
            yaml.setResources(
                    file.getFiles().stream().map(FileSystemResource::new).toArray(Resource[]::new));
            return find(yaml.getObject(), "services") instanceof Map<?, ?> services
                    ? new ComposeFile(services, envBeside(file.getFiles().get(0)))
                    : EMPTY;
        } catch (RuntimeException | NoClassDefFoundError e) { // NoClassDefFoundError: SnakeYAML is absent
            log.warn("The command of service '{}' cannot be read from {}: {}", service.name(), file, e.getMessage());
            return EMPTY;
        }
    }

    /** The names of the services, in the order of the file. */
    List<String> services() {
        return services.keySet().stream().map(Object::toString).toList();
    }

    /** The arguments of a service's command; empty if it has none. */
    List<String> command(String service) {
        return words(find(services, service, "command"));
    }

    /** An attribute of a service as text; empty if it has none. */
    String text(String service, String attribute) {
        Object value = find(services, service, attribute);
        return value == null ? "" : resolve(value.toString());
    }

    /** The value of a service's label; null if it has none. Labels are a map, or a list of {@code name=value}. */
    @Nullable
    String label(String service, String name) {
        Object labels = find(services, service, "labels");
        if (labels instanceof Map<?, ?> map) {
            return map.containsKey(name) ? resolve(String.valueOf(map.get(name))) : null;
        }
        return words(labels).stream()
                .filter(label -> label.equals(name) || label.startsWith(name + "="))
                .map(label -> label.replaceFirst("[^=]*=?", ""))
                .findFirst()
                .orElse(null);
    }

    /** The name of a running service is that of its container. */
    static String nameOf(RunningService service) {
        return service.labels().getOrDefault("com.docker.compose.service", service.name());
    }

    private static Properties envBeside(File composeFile) {
        Properties env = new Properties();
        Path file = composeFile.toPath().resolveSibling(".env");
        if (Files.isRegularFile(file)) {
            try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
                env.load(reader);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return env;
    }

    private static @Nullable Object find(@Nullable Object from, String... path) {
        Object found = from;
        for (String name : path) {
            found = found instanceof Map<?, ?> map ? map.get(name) : null;
        }
        return found;
    }

    private List<String> words(@Nullable Object command) {
        if (command instanceof List<?> list) {
            return list.stream().map(word -> resolve(String.valueOf(word))).toList();
        }
        return command == null
                ? List.of()
                : WORD.matcher(resolve(command.toString()))
                        .results()
                        .map(word -> unquoted(word.group()))
                        .toList();
    }

    private String resolve(String text) {
        try {
            return VARIABLES.replacePlaceholders(text, this::variable).replace("$$", "$");
        } catch (IllegalArgumentException e) { // a variable refers to itself, which Compose allows
            log.warn("A variable of the compose file cannot be resolved: {}", e.getMessage());
            return "";
        }
    }

    private @Nullable String variable(String name) {
        String value = System.getenv(name);
        return value == null && env.containsKey(name) ? unquoted(env.getProperty(name)) : value;
    }

    private static String unquoted(String text) {
        return QUOTES.matcher(text)
                .replaceAll(quoted ->
                        Matcher.quoteReplacement(quoted.group(1) == null ? quoted.group(2) : quoted.group(1)));
    }
}
