package dev.natsbroker.app;

import dev.natsbroker.autoconfigure.broker.MisplacedProperties;
import dev.natsbroker.autoconfigure.broker.NatsBrokerOptionsMapper;
import dev.natsbroker.broker.config.conf.ConfigSources;
import dev.natsbroker.broker.text.NativeText;
import java.util.Map;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.PlaceholderResolutionException;

/** Builds broker options from the Spring properties {@code nats.broker.*}. */
final class SpringOptions {
    private SpringOptions() {}

    /**
     * Reads the options.
     *
     * @throws UnusableOptionsException if a property is unknown or its value cannot be used
     */
    static NatsBrokerOptionsMapper.Result of(ConfigurableEnvironment environment) {
        try {
            refuseGarbled(environment);
            MisplacedProperties.check(environment.getPropertySources());
            return NatsBrokerOptionsMapper.read(environment);
        } catch (BindException e) {
            Throwable cause = e.getCause();
            if (cause instanceof PlaceholderResolutionException) { // its message has the whole value
                throw new UnusableOptionsException(
                        e.getName() + " has a placeholder that refers to itself; correct it");
            }
            throw new UnusableOptionsException(
                    cause == null ? String.valueOf(e.getMessage()) : e.getMessage() + ": " + cause.getMessage(), e);
        } catch (IllegalArgumentException e) {
            throw new UnusableOptionsException(String.valueOf(e.getMessage()), e);
        } catch (RuntimeException e) { // of an SSL bundle, above all
            throw new UnusableOptionsException("the properties cannot be used: " + Failures.explain(e), e);
        }
    }

    /**
     * Only for a start, because nobody can remove a variable from a running process.
     *
     * @param sources of all configuration files, which may refer to variables
     * @throws UnusableOptionsException if a variable is neither a property nor referred to
     */
    static void requireKnownVariables(NatsBrokerOptionsMapper.Result bound, ConfigSources sources) {
        try {
            bound.unknown().requireUsed(sources::variables);
        } catch (IllegalArgumentException e) {
            throw new UnusableOptionsException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Looks at the properties rather than the variables: a placeholder can name any variable, and an unused one does no harm. */
    private static void refuseGarbled(ConfigurableEnvironment environment) {
        if (System.getenv().values().stream().noneMatch(NativeText::isGarbled)) {
            return;
        }
        Binder.get(environment)
                .bind("nats.broker", Bindable.mapOf(String.class, String.class))
                .orElseGet(Map::of)
                .forEach((name, value) -> {
                    if (NativeText.isGarbled(value)) {
                        throw new IllegalArgumentException(
                                "nats.broker." + name + " is not ASCII, and " + NativeText.NO_LOCALE);
                    }
                });
    }
}
