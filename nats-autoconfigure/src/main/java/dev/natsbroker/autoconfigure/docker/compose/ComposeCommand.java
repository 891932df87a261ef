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
 * Reads the {@code command} of a service from its compose file, since Docker's responses do not include it. Variables are resolved from the
 * environment of this process and from the {@code .env} file next to the compose file.
 */
final class ComposeCommand {
    private static final Logger log = LoggerFactory.getLogger(ComposeCommand.class);
    private static final Pattern WORD = Pattern.compile("(?:\"[^\"]*\"|'[^']*'|[^\\s\"'])+");
    private static final Pattern QUOTES = Pattern.compile("\"([^\"]*)\"|'([^']*)'");
    private static final PropertyPlaceholderHelper VARIABLES =
            new PropertyPlaceholderHelper("${", "}", ":-", null, true);

    private final Properties env;

    private ComposeCommand(Properties env) {
        this.env = env;
    }

    /** The arguments of the command; empty if the service has no command or its file cannot be read. */
    static List<String> of(RunningService service) {
        DockerComposeFile file = service.composeFile();
        if (file == null) {
            return List.of();
        }
        try {
            YamlMapFactoryBean yaml = new YamlMapFactoryBean();
            yaml.setResources(
                    file.getFiles().stream().map(FileSystemResource::new).toArray(Resource[]::new));
            Object command = find(yaml.getObject(), "services", nameIn(service), "command");
            return new ComposeCommand(envBeside(file.getFiles().get(0))).words(command);
        } catch (RuntimeException | NoClassDefFoundError e) { // NoClassDefFoundError: SnakeYAML is absent
            log.warn("The command of service '{}' cannot be read from {}: {}", service.name(), file, e.getMessage());
            return List.of();
        }
    }

    /** The name of a running service is that of its container. */
    private static String nameIn(RunningService service) {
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
        return VARIABLES.replacePlaceholders(text, this::variable).replace("$$", "$");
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
