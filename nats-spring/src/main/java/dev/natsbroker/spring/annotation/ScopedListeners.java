package dev.natsbroker.spring.annotation;

import dev.natsbroker.spring.callout.AuthCallout;
import dev.natsbroker.spring.config.ListenerBean;
import dev.natsbroker.spring.service.NatsEndpoint;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.support.ScopeNotActiveException;

/** Listeners of beans behind a scoped proxy, as with {@code @RefreshScope}. They call the proxy, and so the scope's current bean. */
final class ScopedListeners {
    private static final Logger log = LoggerFactory.getLogger(ScopedListeners.class);
    private static final List<Class<? extends Annotation>> ANNOTATIONS = List.of(
            Subscribe.class,
            JetStreamListener.class,
            JetStreamHandler.class,
            KeyValueListener.class,
            NatsEndpoint.class,
            AuthCallout.class);

    private ScopedListeners() {}

    /** A scope creates a bean at its first call, which would never come for one that only listens. */
    static void instantiate(ListableBeanFactory beans, Predicate<Class<?>> hasListeners) {
        for (String name : beans.getBeanDefinitionNames()) {
            Class<?> type = ScopedProxyUtils.isScopedTarget(name) ? beans.getType(name, false) : null;
            if (type != null && hasListeners.test(type)) {
                try {
                    beans.getBean(name);
                } catch (ScopeNotActiveException | IllegalStateException e) { // the latter if it is not registered
                    log.warn(
                            "The listeners of bean '{}' do not start, because its scope is not active; move them to a singleton",
                            ScopedProxyUtils.getOriginalBeanName(name));
                }
            }
        }
    }

    /** Replaces the bean with its scoped proxy, if it has one that passes on the calls of all its listeners. */
    static ListenerBean throughProxy(ListenerBean target, BeanFactory beans) {
        if (!ScopedProxyUtils.isScopedTarget(target.name())) {
            return target;
        }
        String name = ScopedProxyUtils.getOriginalBeanName(target.name());
        ListenerBean proxy =
                new ListenerBean(beans.getBean(name), target.name(), target.targetClass(), target.values());
        List<String> hidden = ANNOTATIONS.stream()
                .flatMap(annotation -> target.annotatedMethods(annotation).keySet().stream())
                .filter(method -> !passesOn(proxy, method))
                .map(Method::getName)
                .toList();
        if (hidden.isEmpty()) {
            return proxy;
        }
        log.warn(
                "The listeners of bean '{}' keep calling its first instance, because its scoped proxy cannot pass on {}."
                        + " Declare these methods in the proxy's type, neither private nor final",
                name,
                hidden);
        return target;
    }

    /** For a bean that is created after the start. Its scope does not have it yet, so its proxy cannot be examined. */
    static void warnIfScoped(ListenerBean late) {
        if (ScopedProxyUtils.isScopedTarget(late.name())) {
            log.warn(
                    "The listeners of bean '{}' keep calling its first instance, because the start has not found them."
                            + " Declare it with the type {}, in a scope that is always active",
                    ScopedProxyUtils.getOriginalBeanName(late.name()),
                    late.targetClass().getName());
        }
    }

    private static boolean passesOn(ListenerBean proxy, Method method) {
        try {
            Method invocable = proxy.invocableMethod(method);
            return AopUtils.isJdkDynamicProxy(proxy.bean()) || !Modifier.isFinal(invocable.getModifiers());
        } catch (IllegalStateException hidden) {
            return false;
        }
    }
}
