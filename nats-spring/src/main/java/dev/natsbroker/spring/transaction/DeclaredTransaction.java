package dev.natsbroker.spring.transaction;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.interceptor.DelegatingTransactionAttribute;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.StringUtils;

/** The transaction that a listener method declares, as Spring reads it. Needs spring-tx. Thread-safe. */
final class DeclaredTransaction {
    private final TransactionAttribute attribute;
    private final Class<?> targetClass;

    /** Null if no proxy that is known applies the attribute. */
    private final @Nullable Beginning beginning;

    private DeclaredTransaction(TransactionAttribute attribute, Class<?> targetClass, @Nullable Beginning beginning) {
        this.attribute = attribute;
        this.targetClass = targetClass;
        this.beginning = beginning;
    }

    /** Returns null unless {@code advice} is Spring's for transactions, and has an attribute for the method. */
    static @Nullable DeclaredTransaction of(
            Advice advice, Method method, Class<?> targetClass, @Nullable BeanFactory beans) {
        if (!(advice instanceof TransactionInterceptor interceptor)) {
            return null;
        }
        TransactionAttributeSource source = interceptor.getTransactionAttributeSource();
        TransactionAttribute attribute = source == null ? null : source.getTransactionAttribute(method, targetClass);
        return attribute == null
                ? null
                : new DeclaredTransaction(attribute, targetClass, new Beginning(interceptor, attribute, beans));
    }

    /** Reads the annotations of a method that no known proxy gives a transaction; null if there are none. */
    static @Nullable DeclaredTransaction ofAnnotations(Method method, Class<?> targetClass) {
        TransactionAttribute attribute =
                new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method, targetClass);
        return attribute == null ? null : new DeclaredTransaction(attribute, targetClass, null);
    }

    /** Whether a call from outside of any transaction begins one that may write. */
    boolean begins() {
        return !attribute.isReadOnly()
                && switch (propagation()) {
                    case REQUIRED, REQUIRES_NEW, NESTED -> true;
                    case SUPPORTS, MANDATORY, NOT_SUPPORTED, NEVER -> false;
                };
    }

    /** Whether its manager is known to bind the transaction to a thread. */
    boolean isBlocking() {
        return beginning != null && beginning.manager(targetClass) instanceof PlatformTransactionManager;
    }

    private Propagation propagation() {
        return Propagation.values()[attribute.getPropagationBehavior()];
    }

    /** Whether {@code inbox} records in this transaction, instead of beginning its own around it. */
    boolean isJoinedBy(Inbox inbox) {
        return beginning != null && inbox.joining() != null;
    }

    /** Returns what a listener with this inbox needs instead of this transaction; null if they fit. */
    @Nullable
    String conflictWith(Inbox inbox) {
        if (propagation() == Propagation.NOT_SUPPORTED || propagation() == Propagation.NEVER) {
            return "a transaction: remove propagation " + propagation() + " from @Transactional, or remove the inbox";
        }
        if (attribute.isReadOnly()) {
            return "a transaction that can record the message: put @Transactional without readOnly on the method";
        }
        JoiningInbox joining = inbox.joining();
        if (beginning != null && joining != null) {
            return beginning.canBeJoined(joining, targetClass)
                    ? null
                    : "a transaction that includes the outbox's DataSource, which that of its @Transactional does not:"
                            + " name a JDBC or JPA manager of that DataSource in transactionManager, or remove the inbox";
        }
        List<String> ignored = ownSettings();
        if (ignored.isEmpty()) {
            return null;
        }
        return "a @Transactional without " + String.join(", ", ignored)
                + ", which the inbox's transaction would not have. "
                + (joining != null
                        ? "To keep that, use @EnableTransactionManagement in mode PROXY, a proxy that is neither frozen nor"
                                + " opaque, and a method that is neither private nor final"
                        : "To keep that, use the JdbcInbox instead of "
                                + inbox.getClass().getName());
    }

    private List<String> ownSettings() {
        List<String> settings = new ArrayList<>();
        if (propagation() == Propagation.REQUIRES_NEW) {
            settings.add("REQUIRES_NEW");
        }
        if (attribute.getIsolationLevel() != TransactionDefinition.ISOLATION_DEFAULT) {
            settings.add("isolation");
        }
        if (attribute.getTimeout() != TransactionDefinition.TIMEOUT_DEFAULT) {
            settings.add("timeout");
        }
        if (StringUtils.hasText(attribute.getQualifier())) {
            settings.add("transactionManager");
        }
        if (!noRollbackRules().isEmpty()) {
            settings.add("noRollbackFor");
        }
        return settings;
    }

    private List<NoRollbackRuleAttribute> noRollbackRules() {
        return attribute instanceof RuleBasedTransactionAttribute rules
                ? rules.getRollbackRules().stream()
                        .filter(NoRollbackRuleAttribute.class::isInstance)
                        .map(NoRollbackRuleAttribute.class::cast)
                        .toList()
                : List.of();
    }

    /** Whether a rule asks to commit in spite of {@code failure}. Spring's default for checked exceptions is no such rule. */
    boolean commitsAfter(Throwable failure) {
        return !attribute.rollbackOn(failure)
                && noRollbackRules().stream().anyMatch(rule -> rule.getDepth(failure) >= 0);
    }

    /** Proceeds to Spring's interceptor, in a transaction with the method's settings if that would only join one. */
    @Nullable
    Object proceedInTransaction(MethodInvocation invocation) throws Throwable {
        return begins()
                ? invocation.proceed()
                : Objects.requireNonNull(beginning).invoke(invocation);
    }

    /** Makes Spring's interceptor, within which the caller runs, roll back whatever its rules say. */
    static void setRollbackOnly() {
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    }

    /** Whether the database has aborted the transaction of Spring's interceptor, within which the caller runs. */
    static boolean isAborted() {
        return AbortedTransactions.isAborted(TransactionAspectSupport.currentTransactionStatus());
    }

    /** Begins a transaction with the settings of an attribute, on the manager that another interceptor would choose. */
    @SuppressWarnings("serial") // never serialized
    private static final class Beginning extends TransactionInterceptor {
        private final TransactionAttribute required;

        Beginning(TransactionInterceptor original, TransactionAttribute attribute, @Nullable BeanFactory beans) {
            this.required = new DelegatingTransactionAttribute(attribute) {
                @Override
                public int getPropagationBehavior() {
                    return PROPAGATION_REQUIRED;
                }

                /** A commit of what is marked for rollback would replace the method's exception with its own. */
                @Override
                public boolean rollbackOn(Throwable failure) {
                    return super.rollbackOn(failure)
                            || currentTransactionStatus().isRollbackOnly();
                }
            };
            setTransactionAttributeSource((method, type) -> required);
            setTransactionManager(original.getTransactionManager());
            setBeanFactory(beans);
        }

        /** If the manager cannot be found here, the inbox checks the transaction at each call. */
        boolean canBeJoined(JoiningInbox inbox, Class<?> targetClass) {
            TransactionManager manager = manager(targetClass);
            return manager == null
                    || (manager instanceof PlatformTransactionManager blocking && inbox.canJoin(blocking));
        }

        @Nullable
        TransactionManager manager(Class<?> targetClass) {
            try {
                return determineTransactionManager(required, targetClass);
            } catch (NoUniqueBeanDefinitionException e) {
                return null; // XML names the manager in a property of the interceptor that cannot be read
            }
        }
    }
}
