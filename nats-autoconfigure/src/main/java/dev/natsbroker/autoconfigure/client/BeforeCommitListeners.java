package dev.natsbroker.autoconfigure.client;

import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Refuses listeners that would publish reactively before a commit. Spring subscribes to their result without the transaction and does not wait
 * for it, so the message would commit by itself, and the publisher could not tell.
 */
final class BeforeCommitListeners {
    private BeforeCommitListeners() {}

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
                });
            }
        }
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

    private static boolean isReactive(Method method) {
        return KotlinDetector.isSuspendingFunction(method)
                || ReactiveAdapterRegistry.getSharedInstance().getAdapter(method.getReturnType()) != null;
    }

    private static IllegalStateException refused(String bean, Method method) {
        return new IllegalStateException("Bean '" + bean + "' uses ReactiveTransactionalPublisher, and its method "
                + method.getName() + " listens in the phase BEFORE_COMMIT. Spring runs reactive work of a listener"
                + " outside of the transaction, so a message would be sent although the commit fails. Publish in the"
                + " transaction's own chain, or in beforeCommit of a reactive TransactionSynchronization; move a"
                + " listener that does not publish to a bean without the publisher");
    }
}
