package dev.natsbroker.app;

import dev.natsbroker.app.web.SpringPages;
import dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.conf.ConfigSources;
import dev.natsbroker.broker.monitoring.MonitoringServer;
import dev.natsbroker.broker.monitoring.meters.BrokerMeters;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.function.Consumer;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.Banner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.support.EnvironmentPostProcessorApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;

/** Runs a Spring context next to the broker, for health, info and metrics on the monitoring port. The broker does not depend on it. */
final class SpringHost {
    /** The default base path of the actuator endpoints. */
    private static final String PAGES = "/actuator";

    /** For a context that starts lazily because no property was set: ignores files that have appeared in the working directory since. */
    private static final String NO_FILES = "--spring.config.location=optional:classpath:/";

    private final ServerProcess server;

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
        SpringLog.install();
        SpringProperties properties = SpringProperties.read(arguments);
        NatsBrokerOptionsMapper.Result bound = SpringOptions.of(properties.environment());
        BrokerOptions options = server.prepare(
                bound.options(),
                bound.sources().and(properties.filesSince(properties)),
                settings -> new SpringLog(properties, settings));
        SpringOptions.requireKnownVariables(bound, server.sources());
        SpringLog log = (SpringLog) server.log();
        ContextSettings settings = new ContextSettings(properties, options.monitor());
        settings.requireMonitoringPort();
        settings.warnings().forEach(log::warn);
        SpringReload reload = new SpringReload(arguments, properties, server, log);
        SpringPages pages = new SpringPages(log);
        Runnable start = () -> {
            server.start(options, reload);
            attach("/", pages);
        };
        // Clients wait for the context only if a property can make it fail.
        boolean mayFail = !properties.names(CommonProperties::isOfContext).isEmpty();
        if (!mayFail) {
            start.run();
        }
        ConfigurableApplicationContext context = run(settings, pages, beans -> {
            log.registerIn(beans);
            beans.registerSingleton("sslBundles", reload.bundles());
        });
        if (mayFail) {
            start.run();
        }
        open(context, pages);
    }

    /**
     * Starts the broker, and starts Spring on the first request for one of its endpoints.
     *
     * @param warnings about variables that look like Spring's, and have no effect
     */
    void runWhenAsked(List<String> warnings) {
        BrokerOptions options = server.prepare(BrokerOptions.defaults(), ConfigSources.NONE, ProcessLog::open);
        warnings.forEach(server.log()::warn);
        server.start(options, null);
        if (server.broker().monitoring() != null) {
            SpringPages pages = new SpringPages(server.log());
            pages.startOnRequest(() -> {
                SpringProperties none = SpringProperties.read(new String[] {NO_FILES});
                open(run(new ContextSettings(none, options.monitor()), pages, beans -> {}), pages);
            });
            attach(PAGES, pages);
        }
    }

    /**
     * Starts the context and closes it again. It has no port of its own, and uses the broker only for requests.
     *
     * @throws UnusableOptionsException if it cannot start
     */
    void tryContext(ContextSettings settings) {
        SpringPages pages = new SpringPages(
                ProcessLog.open(ServerLogSettings.of(BrokerOptions.defaults().log())));
        run(settings, pages, beans -> {}).close();
    }

    private void attach(String path, SpringPages pages) {
        MonitoringServer monitoring = server.broker().monitoring();
        if (monitoring != null) {
            monitoring.attach(path, pages);
        }
    }

    private ConfigurableApplicationContext run(
            ContextSettings settings, SpringPages pages, Consumer<SingletonBeanRegistry> beans) {
        SpringApplication application = new SpringApplication(ServerConfiguration.class);
        application.setBannerMode(Banner.Mode.OFF);
        application.setLogStartupInfo(false);
        application.setRegisterShutdownHook(false);
        application.setLazyInitialization(true);
        application.setEnvironment(settings.environment());
        // The properties have been read, and the log is open.
        application.setListeners(application.getListeners().stream()
                .filter(listener -> !(listener instanceof EnvironmentPostProcessorApplicationListener
                        || listener instanceof LoggingApplicationListener))
                .toList());
        application.addInitializers(context -> {
            context.getBeanFactory().registerSingleton("serverProcess", server);
            context.getBeanFactory().registerSingleton("springPages", pages);
            beans.accept(context.getBeanFactory());
        });
        try {
            return application.run();
        } catch (RuntimeException e) {
            throw new UnusableOptionsException("the application context cannot start: " + Failures.explain(e), e);
        }
    }

    /** Connects a started context to the started broker. */
    private void open(ConfigurableApplicationContext context, SpringPages pages) {
        if (server.broker().monitoring() != null) {
            context.getBeanProvider(MeterRegistry.class)
                    .ifAvailable(new BrokerMeters(server.broker().view())::bindTo);
        }
        // For the endpoint "shutdown".
        context.addApplicationListener((ApplicationListener<ContextClosedEvent>)
                closed -> server.broker().stop());
        pages.open();
    }
}
