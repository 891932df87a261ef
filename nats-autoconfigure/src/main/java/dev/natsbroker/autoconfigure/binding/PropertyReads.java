package dev.natsbroker.autoconfigure.binding;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.ClassUtils;

/**
 * An empty property source in the first place, which notes the names below {@code nats} that are looked up during the start: by a binding, a
 * condition, a placeholder or code. It is enumerable, because Spring Boot binds differently beside a source that is not. Thread-safe.
 */
final class PropertyReads extends EnumerablePropertySource<Set<String>> {
    static final String NAME = "natsPropertyReads";
    private static final String[] NO_NAMES = {};

    private PropertyReads() {
        super(NAME, ConcurrentHashMap.newKeySet());
    }

    /** Adds one to the environment, or moves the one that it has before the sources that were added since. */
    static PropertyReads putFirst(ConfigurableEnvironment environment) {
        MutablePropertySources sources = environment.getPropertySources();
        PropertyReads reads = sources.get(NAME) instanceof PropertyReads present ? present : new PropertyReads();
        sources.addFirst(reads);
        return reads;
    }

    static boolean isBelowNats(String name) {
        return name.regionMatches(true, 0, "nats.", 0, 5) || name.regionMatches(true, 0, "nats_", 0, 5);
    }

    @Override
    public String[] getPropertyNames() {
        return NO_NAMES;
    }

    @Override
    public boolean containsProperty(String name) {
        return getProperty(name) != null;
    }

    @Override
    public @Nullable Object getProperty(String name) {
        if (isBelowNats(name)) {
            getSource().add(name);
        }
        return null;
    }

    /** Begins before the conditions are evaluated. The standalone server has no client, and does without. */
    static final class Initializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
        @Override
        public void initialize(ConfigurableApplicationContext context) {
            if (ClassUtils.isPresent("dev.natsbroker.spring.core.NatsConnectionFactory", context.getClassLoader())) {
                putFirst(context.getEnvironment());
                // Again after the other initializers, which may add sources.
                context.addBeanFactoryPostProcessor(
                        (BeanDefinitionRegistryPostProcessor) registry -> putFirst(context.getEnvironment()));
            }
        }
    }
}
