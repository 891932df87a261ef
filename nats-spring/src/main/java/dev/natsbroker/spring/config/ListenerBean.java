package dev.natsbroker.spring.config;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.messaging.handler.annotation.SendTo;

/**
 * A bean with listener annotations.
 *
 * @param bean the bean, perhaps a proxy
 * @param name its name
 * @param targetClass the class behind the proxy
 * @param values resolves annotation attributes
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record ListenerBean(Object bean, String name, Class<?> targetClass, AttributeResolver values) {
    /**
     * Returns the methods that have the annotation (directly, as a meta-annotation, from an interface or repeated), each with all its
     * occurrences.
     */
    public <A extends Annotation> Map<Method, List<A>> annotatedMethods(Class<A> annotationType) {
        return annotatedMethods(targetClass, annotationType);
    }

    /** Returns the annotated methods of the given class, each with all occurrences of the annotation. */
    public static <A extends Annotation> Map<Method, List<A>> annotatedMethods(
            Class<?> targetClass, Class<A> annotationType) {
        return AnnotatedMethods.of(targetClass, annotationType);
    }

    /**
     * The method to invoke on the bean for a method of the target class.
     *
     * @throws IllegalStateException if a JDK proxy hides it
     */
    public Method invocableMethod(Method method) {
        return AopUtils.selectInvocableMethod(method, bean.getClass());
    }

    /** Returns the id specified by the attribute, or a unique id derived from the bean and method names. */
    public String idOf(String attribute, Method method, NatsListenerEndpointRegistry registry) {
        String id = values.text("id", attribute);
        return id.isEmpty() ? registry.uniqueId(name + "." + method.getName()) : id;
    }

    /** Returns the subjects of the method's {@code @SendTo}; empty without that annotation. */
    public List<String> sendTo(Method method) {
        SendTo sendTo = AnnotatedElementUtils.findMergedAnnotation(method, SendTo.class);
        return sendTo == null ? List.of() : values.texts("@SendTo", sendTo.value());
    }

    /** The container factory that an annotation names, or the default one. */
    public NatsListenerContainerFactory containerFactory(@Nullable String attribute) {
        String beanName = attribute == null ? "" : values.text("containerFactory", attribute);
        return beanName.isEmpty()
                ? values.defaultContainerFactory()
                : values.bean("containerFactory", beanName, NatsListenerContainerFactory.class);
    }
}
