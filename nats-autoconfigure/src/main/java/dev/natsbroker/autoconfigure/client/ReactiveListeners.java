package dev.natsbroker.autoconfigure.client;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Refuses listeners that would publish reactively while the transaction of their event is open. Spring subscribes to their result without the transaction and does not wait
 * for it, so the message would commit by itself, and the publisher could not tell.
 */
final class ReactiveListeners {
    private ReactiveListeners() {}

    /** Refuses all such listeners in the beans that have the publisher, and the reactive ones in those that reach it through others. */
    static void refuseAround(String publisher, ConfigurableListableBeanFactory beans) {
        List<String> direct = List.of(beans.getDependentBeans(publisher));
        Set<String> users = new HashSet<>();
        addUsers(publisher, beans, users);
        for (String user : users) {
            Class<?> type = beans.containsBean(user) ? beans.getType(user, false) : null;
            if (type != null) {
                ReflectionUtils.doWithMethods(ClassUtils.getUserClass(type), method -> {
                    if (isBeforeCommit(method) && (direct.contains(user) || isReactive(method))) {
                        throw refused(user, method);
                    }
                    if (isImmediateAndReactive(method)) {
                        throw refusedImmediate(user, method);
                    }
                });
            }
        }
    }

    /** Whether a class has a listener that may be refused. The check sees only beans that have been made. */
    static boolean areIn(Class<?> type) {
        return Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                .anyMatch(method -> isBeforeCommit(method) || isImmediateAndReactive(method));
    }

    private static void addUsers(String bean, ConfigurableListableBeanFactory beans, Set<String> users) {
        for (String user : beans.getDependentBeans(bean)) {
            if (users.add(user)) {
                addUsers(user, beans, users);
            }
        }
    }

    private static boolean isBeforeCommit(Method method) {
        TransactionalEventListener listener =
                AnnotatedElementUtils.findMergedAnnotation(method, TransactionalEventListener.class);
        return listener != null && listener.phase() == TransactionPhase.BEFORE_COMMIT;
    }

    private static boolean isImmediateAndReactive(Method method) {
        EventListener listener = AnnotatedElementUtils.findMergedAnnotation(method, EventListener.class);
        if (listener == null || !isReactive(method)) {
            return false;
        }
        TransactionalEventListener transactional =
                AnnotatedElementUtils.findMergedAnnotation(method, TransactionalEventListener.class);
        Stream<Class<?>> events = listener.classes().length > 0
                ? Stream.of(listener.classes())
                : Stream.of(method.getParameterTypes()).limit(1);
        return (transactional == null || transactional.fallbackExecution())
                && !events.allMatch(ReactiveListeners::isSpringsOwn);
    }

    /** Such as {@code ApplicationReadyEvent}, which no transaction publishes. */
    private static boolean isSpringsOwn(Class<?> event) {
        return event.getName().startsWith("org.springframework.")
                && !event.isAssignableFrom(PayloadApplicationEvent.class);
    }

    private static boolean isReactive(Method method) {
        return KotlinDetector.isSuspendingFunction(method)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) != null;
    }

    private static IllegalStateException refusedImmediate(String bean, Method method) {
        return new IllegalStateException("Bean '" + bean + "' uses ReactiveTransactionalPublisher, and its method "
                + method.getName() + " is a reactive listener that does not wait for a commit. Spring runs it outside"
                + " of the event's transaction, so a message would be sent although that rolls back. Publish in the"
                + " transaction's own chain, or use @TransactionalEventListener without fallbackExecution and send the"
                + " event with TransactionalEventPublisher; move a listener that does not publish to a bean without"
                + " the publisher");
    }

    private static IllegalStateException refused(String bean, Method method) {
        return new IllegalStateException("Bean '" + bean + "' uses ReactiveTransactionalPublisher, and its method "
                + method.getName() + " listens in the phase BEFORE_COMMIT. Spring runs reactive work of a listener"
                + " outside of the transaction, so a message would be sent although the commit fails. Publish in the"
                + " transaction's own chain, or in beforeCommit of a reactive TransactionSynchronization; move a"
                + " listener that does not publish to a bean without the publisher");
    }
}
