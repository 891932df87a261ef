package dev.natsbroker.autoconfigure.transactions;

import dev.natsbroker.spring.transaction.TransactionalPublisher;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A bean with something of Spring's around its method {@code on(List<String>)}. That signature fits a batch of names as well as one message with a
 * list, so each bean serves as every kind of listener.
 */
@Construct.Expect
@SuppressWarnings("NullAway.Init")
abstract class Construct {

    /** Which attempts have a message. */
    enum Published {
        COMMITTED,
        ROLLED_BACK,
        ALL
    }

    /** When the combination is refused, at the start or at the call. */
    enum Refused {
        NEVER,
        WITH_INBOX,
        WITHOUT_INBOX,
        ALWAYS
    }

    @Inherited
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface Expect {
        Published published() default Published.COMMITTED;

        Refused refused() default Refused.NEVER;

        /** The effect is outside of an inbox's transaction, which warns of it. */
        boolean separate() default false;

        /** False for what Spring itself refuses with JPA. */
        boolean withJpa() default true;
    }

    @Autowired
    Shop shop;

    @Autowired
    TransactionalPublisher publisher;

    @Autowired
    PlatformTransactionManager manager;

    @Autowired
    ApplicationEventPublisher events;

    void work(List<String> orders) {
        shop.place(orders, this::publish);
    }

    void publish(String attempt) {
        publisher.publish("out", attempt);
    }

    void within(int propagation, List<String> orders) {
        TransactionTemplate template = new TransactionTemplate(manager);
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(status -> work(orders));
    }
}
