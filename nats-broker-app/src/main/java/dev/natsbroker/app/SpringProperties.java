package dev.natsbroker.app;

import dev.natsbroker.broker.config.conf.ConfigSources;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.bootstrap.DefaultBootstrapContext;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.logging.DeferredLogs;
import org.springframework.boot.support.EnvironmentPostProcessorsFactory;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Spring's properties as they were at a start or a reload: arguments, variables, files, profiles and config trees. Immutable. */
final class SpringProperties {
    private static final String VARIABLES = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;

    private final ConfigurableEnvironment environment;
    /** The values as they are written, by their names as they are written. */
    private final Map<String, String> values = new LinkedHashMap<>();
    /** The names of variables and system properties. */
    private final Set<String> ambient = new LinkedHashSet<>();

    private final PropertyFiles files;

    private SpringProperties(ConfigurableEnvironment environment, PropertyFiles files) {
        this.environment = environment;
        this.files = files;
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> listed) {
                add(listed);
            }
        }
    }

    private void add(EnumerablePropertySource<?> source) {
        boolean isAmbient = source.getName().equals(VARIABLES)
                || source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        for (String name : source.getPropertyNames()) {
            values.putIfAbsent(name, valueOf(source, name));
            if (isAmbient) {
                ambient.add(name);
            }
        }
    }

    /** A config tree can have files that are not for this server, and that it may not read. */
    static String valueOf(PropertySource<?> source, String name) {
        try {
            return String.valueOf(source.getProperty(name));
        } catch (IllegalStateException unreadable) {
            return "";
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
            PropertyFiles files = new PropertyFiles();
            addSources(environment, files);
            files.complete(environment);
            replaceVariables(environment);
            RandomValues.keepIn(environment.getPropertySources());
            return new SpringProperties(environment, files);
        } catch (RuntimeException e) {
            throw new UnusableOptionsException("the properties cannot be read: " + Failures.explain(e), e);
        }
    }

    /** Runs Spring Boot's post-processors. The one that reads files takes a listener only in this way. */
    private static void addSources(ConfigurableEnvironment environment, PropertyFiles files) {
        DefaultBootstrapContext bootstrap = new DefaultBootstrapContext();
        SpringApplication application = new SpringApplication();
        for (EnvironmentPostProcessor processor : EnvironmentPostProcessorsFactory.fromSpringFactories(
                        application.getClassLoader())
                .getEnvironmentPostProcessors(new DeferredLogs(), bootstrap)) {
            if (processor instanceof ConfigDataEnvironmentPostProcessor) {
                ConfigDataEnvironmentPostProcessor.applyTo(environment, null, bootstrap, List.of(), files);
            } else {
                processor.postProcessEnvironment(environment, application);
            }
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

    /** The files of these properties, and those of earlier ones that are missing among them. */
    ConfigSources filesSince(SpringProperties earlier) {
        return files.since(earlier.files);
    }
}
