package dev.natsbroker.app;

import java.io.File;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.bootstrap.DefaultBootstrapContext;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.boot.support.EnvironmentPostProcessorApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.Resource;

/** Spring's properties as they were at a start or a reload: arguments, variables, files, profiles and config trees. Immutable. */
final class SpringProperties {
    private static final String VARIABLES = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

    private final ConfigurableEnvironment environment;
    /** The values as they are written, by their names as they are written. */
    private final Map<String, String> values = new LinkedHashMap<>();
    /** The names of variables and system properties. */
    private final Set<String> ambient = new LinkedHashSet<>();

    private final Set<File> files = new LinkedHashSet<>();

    private SpringProperties(ConfigurableEnvironment environment) throws IOException {
        this.environment = environment;
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                add(listed);
            }
        }
    }

    private void add(EnumerablePropertySource<?> source) throws IOException {
        boolean isAmbient = source.getName().equals(VARIABLES)
                || source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        for (String name : source.getPropertyNames()) {
            values.putIfAbsent(name, valueOf(source, name));
            if (isAmbient) {
                ambient.add(name);
            }
            if (source instanceof OriginTrackedMapPropertySource loaded) {
                addFile(loaded.getOrigin(name));
            }
        }
    }

    /** A config tree can have files that are not for this server, and that it may not read. */
    private static String valueOf(PropertySource<?> source, String name) {
        try {
            return String.valueOf(source.getProperty(name));
        } catch (IllegalStateException unreadable) {
            return "";
        }
    }

    private void addFile(@Nullable Origin origin) throws IOException {
        Resource resource = origin instanceof TextResourceOrigin text ? text.getResource() : null;
        if (resource != null && resource.isFile() && resource.getFile().isFile()) {
            files.add(resource.getFile());
        }
    }

    /**
     * Reads all sources, as a {@link SpringApplication} does.
     *
     * @throws UnusableOptionsException if one cannot be read
     */
    static SpringProperties read(String[] arguments) {
        try {
            StandardEnvironment environment = new StandardEnvironment();
            environment.setConversionService(new ApplicationConversionService());
            environment.getPropertySources().addFirst(new SimpleCommandLinePropertySource(arguments));
            ConfigurationPropertySources.attach(environment);
            new EnvironmentPostProcessorApplicationListener()
                    .onApplicationEvent(new ApplicationEnvironmentPreparedEvent(
                            new DefaultBootstrapContext(), new SpringApplication(), arguments, environment));
            replaceVariables(environment);
            return new SpringProperties(environment);
        } catch (IOException | RuntimeException e) {
            throw new UnusableOptionsException("the properties cannot be read: " + Failures.explain(e), e);
        }
    }

    /** Gives Spring the variables without the {@link ServiceLinks}. */
    private static void replaceVariables(ConfigurableEnvironment environment) {
        Map<String, Object> variables = new LinkedHashMap<>();
        System.getenv().forEach((name, value) -> {
            if (!ServiceLinks.isServiceLink(name, value)) {
                variables.put(name, value);
            }
        });
        environment.getPropertySources().replace(VARIABLES, new SystemEnvironmentPropertySource(VARIABLES, variables));
    }

    ConfigurableEnvironment environment() {
        return environment;
    }

    /** The names of the properties and variables that are set, as they are written. */
    List<String> names(Predicate<String> wanted) {
        return values.keySet().stream().filter(wanted).toList();
    }

    boolean isAmbient(String name) {
        return ambient.contains(name);
    }

    /** The names whose values differ, except those of system properties, which libraries set. */
    Set<String> changedSince(SpringProperties earlier) {
        Set<String> names = new TreeSet<>(values.keySet());
        names.addAll(earlier.values.keySet());
        names.removeIf(name -> isAmbient(name) || Objects.equals(values.get(name), earlier.values.get(name)));
        return names;
    }

    /**
     * Spring skips a file that is missing or being written, so a reload would remove its logins.
     *
     * @throws UnusableOptionsException if a file that these properties came from is missing or empty now
     */
    void requireFiles() {
        for (File file : files) {
            if (file.length() == 0) {
                throw new UnusableOptionsException(
                        file + " is missing or empty; to remove all its properties, leave a comment in it");
            }
        }
    }
}
