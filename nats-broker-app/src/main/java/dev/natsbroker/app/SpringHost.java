package dev.natsbroker.app;

import dev.natsbroker.app.web.SpringPages;
import dev.natsbroker.broker.BrokerStartException;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.monitoring.MonitoringServer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Runs a Spring context next to the broker, for health, info and metrics on the monitoring port. The broker does not depend on it, and accepts
 * clients before it has started.
 */
final class SpringHost {
    /** Default properties, which all of Spring's own sources override. */
    private static final Map<String, Object> DEFAULTS = Map.of(
            "management.endpoints.web.exposure.include", "health,info,prometheus",
            "management.endpoint.health.show-components", "always",
            "management.info.env.enabled", "true");

    /** The default base path of the actuator endpoints. */
    private static final String PAGES = "/actuator";

    /** For a context that starts lazily because no property was set: ignores files that have appeared in the working directory since. */
    private static final String NO_FILES = "--spring.config.location=optional:classpath:/";

    private final ServerProcess server;
    private @Nullable SpringPages pages;

    SpringHost(ServerProcess server) {
        this.server = server;
    }

    /**
     * Starts the broker with Spring's properties, and starts Spring alongside it.
     *
     * @param arguments the command line arguments for Spring
     * @throws UnusableOptionsException if a property cannot be used
     */
    void runWithBroker(String[] arguments) {
        run(arguments, environment -> {
            server.start(SpringOptions.of(environment));
            SpringPages attached = attach("/", () -> {});
            if (attached != null) {
                attached.startedElsewhere();
            }
        });
    }

    /** Starts the broker, and starts Spring on the first request for one of its endpoints. */
    void runWhenAsked() {
        server.start(BrokerOptions.defaults());
        attach(PAGES, () -> run(new String[] {NO_FILES}, environment -> {}));
    }

    private @Nullable SpringPages attach(String path, Runnable spring) {
        MonitoringServer monitoring = server.broker().monitoring();
        if (monitoring != null) {
            pages = new SpringPages(spring, server.log());
            monitoring.attach(path, pages);
        }
        return pages;
    }

    private void run(String[] arguments, Consumer<ConfigurableEnvironment> prepared) {
        // The broker owns the log, so Spring must not set up its own logging system.
        System.setProperty("org.springframework.boot.logging.LoggingSystem", "none");
        SpringApplication application = new SpringApplication(ServerConfiguration.class);
        application.setBannerMode(Banner.Mode.OFF);
        application.setLogStartupInfo(false);
        application.setRegisterShutdownHook(false);
        application.setLazyInitialization(true);
        application.setDefaultProperties(DEFAULTS);
        application.addListeners((ApplicationListener<ApplicationEnvironmentPreparedEvent>) event -> {
            replaceVariables(event.getEnvironment());
            prepared.accept(event.getEnvironment());
            application.setWebApplicationType(pages == null ? WebApplicationType.NONE : WebApplicationType.REACTIVE);
        });
        application.addInitializers(this::register);
        try {
            application.run(arguments);
            if (pages != null) {
                pages.open();
            }
        } catch (BrokerStartException | UnusableOptionsException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new UnusableOptionsException("the application context cannot start: " + rootCause(e), e);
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
        String source = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        environment.getPropertySources().replace(source, new SystemEnvironmentPropertySource(source, variables));
    }

    private static String rootCause(Throwable failure) {
        Throwable root = failure;
        for (Throwable cause = root.getCause(); cause != null; cause = root.getCause()) {
            root = cause;
        }
        return root.toString();
    }

    private void register(ConfigurableApplicationContext context) {
        context.getBeanFactory().registerSingleton("natsBroker", server.broker());
        if (pages != null) {
            context.getBeanFactory().registerSingleton("springPages", pages);
        }
    }
}
