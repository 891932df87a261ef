package dev.natsbroker.app;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;

/** Applies {@code logging.level} and {@code logging.group}, at the start and on each reload. Used by one thread at a time. */
final class LogLevels {
    private static final Bindable<Map<String, List<String>>> GROUPS = Bindable.of(ResolvableType.forClassWithGenerics(
            Map.class,
            ResolvableType.forClass(String.class),
            ResolvableType.forClassWithGenerics(List.class, String.class)));

    /** Only their warnings and errors concern an operator of the broker. */
    private static final List<String> LIBRARIES = List.of("org", "io", "reactor");

    private final LoggerContext loggers;
    private final LoggingSystem system;
    private final LoggerGroups groups = new LoggerGroups();
    /** The levels that the last properties have replaced. */
    private final Map<Logger, @Nullable Level> replaced = new HashMap<>();

    LogLevels(LoggerContext loggers, LoggingSystem system) {
        this.loggers = loggers;
        this.system = system;
    }

    LoggerGroups groups() {
        return groups;
    }

    /** Returns the warnings about properties that cannot be used. */
    List<String> apply(Environment environment, boolean debug) {
        List<String> warnings = new ArrayList<>();
        Map<String, LogLevel> wanted = Map.of();
        try {
            Binder binder = Binder.get(environment);
            binder.bind("logging.group", GROUPS).ifBound(groups::putAll);
            wanted = binder.bind("logging.level", Bindable.mapOf(String.class, LogLevel.class))
                    .orElseGet(Map::of);
        } catch (BindException e) {
            warnings.add("logging.level has no effect: " + Failures.explain(e)
                    + "; set logging.level.<logger> to trace, debug, info, warn, error or off");
        }
        replaced.forEach(Logger::setLevel);
        replaced.clear();
        wanted.forEach(this::setLoggerOrGroup);
        // Ratis warns of events that are normal in a cluster.
        setUnlessConfigured("org.apache.ratis", debug ? LogLevel.WARN : LogLevel.OFF);
        if (loggers.getLogger(Logger.ROOT_LOGGER_NAME).isInfoEnabled()) {
            LIBRARIES.forEach(library -> setUnlessConfigured(library, LogLevel.WARN));
        }
        return warnings;
    }

    private void setLoggerOrGroup(String name, LogLevel level) {
        LoggerGroup group = groups.get(name);
        if (group != null && group.hasMembers()) {
            group.configureLogLevel(level, (member, same) -> set(member, level));
        } else {
            set(name, level);
        }
    }

    private void setUnlessConfigured(String name, LogLevel level) {
        if (loggers.getLogger(name).getLevel() == null) {
            set(name, level);
        }
    }

    private void set(String name, LogLevel level) {
        Logger logger = loggers.getLogger(name);
        if (!replaced.containsKey(logger)) {
            replaced.put(logger, logger.getLevel());
        }
        system.setLogLevel(logger.getName(), level);
    }
}
