package dev.natsbroker.spring.object;

import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ResourceLoaderAware;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.ProtocolResolver;
import org.springframework.core.io.Resource;
import org.springframework.core.io.ResourceLoader;

/**
 * Resolves {@code nats-object://bucket/name} wherever Spring resolves resources. Declared as a bean (by a static method), it registers itself
 * with the context before other beans are created, so that it also works in {@code @Value}. The template is obtained for the first such
 * resource; no connection is made until the resource is used.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ObjectStoreProtocolResolver
        implements ProtocolResolver, ResourceLoaderAware, BeanFactoryPostProcessor {
    /** Scheme of the locations. */
    public static final String SCHEME = "nats-object";

    private static final String PREFIX = SCHEME + "://";

    private final Supplier<? extends ObjectStoreOperations> stores;

    /** Creates a resolver that obtains the template lazily. */
    public ObjectStoreProtocolResolver(Supplier<? extends ObjectStoreOperations> stores) {
        this.stores = stores;
    }

    @Override
    public void setResourceLoader(ResourceLoader resourceLoader) {
        if (resourceLoader instanceof DefaultResourceLoader loader) {
            loader.addProtocolResolver(this);
        }
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beanFactory) {
        // implemented only to be instantiated early
    }

    /**
     * Returns the resource for the location, which may not exist; null if the location has another scheme.
     *
     * @throws IllegalArgumentException if the location lacks the store or the object
     */
    @Override
    public @Nullable Resource resolve(String location, ResourceLoader resourceLoader) {
        if (!location.startsWith(PREFIX)) {
            return null;
        }
        int slash = location.indexOf('/', PREFIX.length());
        if (slash <= PREFIX.length() || slash == location.length() - 1) {
            throw new IllegalArgumentException(
                    "'" + location + "' is not the location of an object: use " + PREFIX + "bucket/name");
        }
        return stores.get().bucket(location.substring(PREFIX.length(), slash)).get(location.substring(slash + 1));
    }
}
