package dev.natsbroker.spring.annotation;

import org.apiguardian.api.API;

/**
 * Detects bean classes that declare listeners.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ListenerTypes {
    private ListenerTypes() {}

    /** Returns whether the class has listener methods. Such beans must be instantiated even if they are never injected. */
    public static boolean hasListeners(Class<?> type) {
        return CandidateAnnotations.mayBeOurs(type)
                && NatsListenerAnnotationBeanPostProcessor.BUILT_IN.stream()
                        .anyMatch(handler -> handler.isAnnotated(type));
    }
}
