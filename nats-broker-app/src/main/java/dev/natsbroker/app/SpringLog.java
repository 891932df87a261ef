package dev.natsbroker.app;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import dev.natsbroker.app.logging.PlainAppender;
import dev.natsbroker.broker.runtime.NatsLog;
import dev.natsbroker.broker.text.GoFileError;
import dev.natsbroker.broker.text.UrlSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.logging.LogFile;
import org.springframework.boot.logging.LoggingInitializationContext;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.logging.logback.LogbackLoggingSystem;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The log of a server with Spring properties. Logback has the levels. The format and the destination are nats-server's, unless a property asks
 * for Spring Boot's. A logging property that cannot be used only causes a warning, because it may be a variable of another program. Thread-safe.
 */
final class SpringLog implements ProcessLog {
    private final LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final Logger logger = loggers.getLogger(PlainAppender.BROKER);
    private final LoggingSystem system = new LogbackLoggingSystem(SpringLog.class.getClassLoader());
    private final LogLevels levels = new LogLevels(loggers, system);
    /** Writes all levels. */
    private final ProcessLog plain;

    private final boolean hasSpringOutput;
    private final @Nullable LogFile file;
    private volatile NatsLog.Settings settings;

    /** Makes Logback the provider of SLF4J, silent until a log is opened. Must precede the first use of Spring. */
    static void install() {
        System.setProperty("slf4j.provider", "ch.qos.logback.classic.spi.LogbackServiceProvider");
        LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(ch.qos.logback.classic.Level.OFF);
    }

    SpringLog(SpringProperties properties, NatsLog.Settings settings) {
        this.settings = settings;
        this.plain = ProcessLog.open(withAllLevels(settings));
        this.hasSpringOutput = openSpringOutput(properties);
        this.file = hasSpringOutput ? LogFile.get(properties.environment()) : null;
        if (!hasSpringOutput) {
            loggers.reset();
            loggers.start();
            Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
            root.setLevel(ch.qos.logback.classic.Level.INFO);
            root.addAppender(new PlainAppender(plain));
        }
        applyLevels(properties);
    }

    private boolean openSpringOutput(SpringProperties properties) {
        List<String> names = properties.names(CommonProperties::isOfLogOutput);
        if (names.isEmpty()) {
            return false;
        }
        String unused = String.join(", ", names) + " has no effect: ";
        if (hasDestination(settings)) {
            plain.warn(unused + "the server has a log file or syslog of its own; remove that option");
            return false;
        }
        ConfigurableEnvironment environment = properties.environment();
        try {
            LogFile wanted = LogFile.get(environment);
            if (wanted != null) {
                requireWritable(Path.of(wanted.toString()).toAbsolutePath());
            }
            system.getSystemProperties(environment).apply(wanted);
            system.initialize(
                    new LoggingInitializationContext(environment), environment.getProperty("logging.config"), wanted);
            return true;
        } catch (IOException | RuntimeException e) {
            plain.warn(unused + Failures.explain(e));
            return false;
        }
    }

    /** Logback would go on without the file, and complain about each line. */
    private static void requireWritable(Path file) throws IOException {
        try {
            Files.createDirectories(Objects.requireNonNullElse(file.getParent(), file));
            Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)
                    .close();
        } catch (IOException e) {
            throw new IOException(GoFileError.describe("open", file, e));
        }
    }

    private static boolean hasDestination(NatsLog.Settings settings) {
        return settings.file() != null || settings.syslog() || settings.remoteSyslog() != null;
    }

    private static NatsLog.Settings withAllLevels(NatsLog.Settings settings) {
        return new NatsLog.Settings(
                true,
                true,
                settings.time(),
                settings.utc(),
                settings.file(),
                settings.sizeLimitBytes(),
                settings.filesMax(),
                settings.syslog(),
                settings.remoteSyslog());
    }

    /** Replaces the levels of earlier properties. Called by one thread at a time. */
    void applyLevels(SpringProperties properties) {
        levels.apply(properties.environment(), settings.debug()).forEach(this::warn);
    }

    /** Adds the beans of the endpoints {@code loggers} and {@code logfile}. */
    void registerIn(SingletonBeanRegistry beans) {
        beans.registerSingleton("loggingSystem", system);
        beans.registerSingleton("loggerGroups", levels.groups());
        if (file != null) {
            beans.registerSingleton("logFile", file);
        }
    }

    @Override
    public boolean isEnabled(Level level) {
        return switch (level) {
            case FATAL -> true;
            case DEBUG -> settings.debug() || logger.isDebugEnabled();
            case TRACE -> settings.trace() || logger.isTraceEnabled();
            default -> logger.isEnabledFor(ofLogback(level));
        };
    }

    @Override
    public void write(Level level, String text) {
        if (!isEnabled(level)) {
            return;
        }
        String caller = SpringLog.class.getName();
        ch.qos.logback.classic.Level its = ofLogback(level);
        String line = UrlSecrets.hide(text);
        if (level == Level.FATAL && !hasSpringOutput) {
            plain.fatal(line); // Logback has no such level
        } else if (logger.isEnabledFor(its)) {
            logger.log(null, caller, ch.qos.logback.classic.Level.toLocationAwareLoggerInteger(its), line, null, null);
        } else {
            // Past the logger's own check, which knows nothing of the flags -D and -V.
            logger.callAppenders(new LoggingEvent(caller, logger, its, line, null, null));
        }
    }

    private static ch.qos.logback.classic.Level ofLogback(Level level) {
        return switch (level) {
            case TRACE -> ch.qos.logback.classic.Level.TRACE;
            case DEBUG -> ch.qos.logback.classic.Level.DEBUG;
            case INFO -> ch.qos.logback.classic.Level.INFO;
            case WARN -> ch.qos.logback.classic.Level.WARN;
            case ERROR, FATAL -> ch.qos.logback.classic.Level.ERROR;
        };
    }

    @Override
    public void reconfigure(NatsLog.Settings newSettings) throws IOException {
        if (!hasSpringOutput) {
            plain.reconfigure(withAllLevels(newSettings));
        } else if (hasDestination(newSettings)) {
            warn("The change of the log's destination is not in effect yet: restart the server to apply it");
        }
        settings = newSettings;
    }

    @Override
    public void reopen() {
        if (hasSpringOutput) {
            info("File log re-open ignored, Logback rotates its files: set logging.logback.rollingpolicy.*");
        } else {
            plain.reopen();
        }
    }
}
