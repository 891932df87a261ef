package dev.natsbroker.spring.config;

import org.apiguardian.api.API;

/**
 * Strategy that registers listeners for one annotation type. The listener bean post-processor detects beans of this type. They are
 * instantiated early, so they should look up other beans through {@link ListenerBean} rather than depend on them.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public interface ListenerAnnotationHandler {
    /** Whether the class, or one of its methods, has the annotation. Called once per class. */
    boolean isAnnotated(Class<?> targetClass);

    /**
     * Registers the listeners of a bean whose class {@link #isAnnotated}. Called after all singletons are instantiated, or on creation for
     * later beans.
     *
     * @throws IllegalArgumentException if the annotation's attributes are invalid
     */
    void register(ListenerBean bean, NatsListenerEndpointRegistry registry);
}
