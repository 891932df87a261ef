package dev.natsbroker.spring.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.natsbroker.spring.annotation.JetStreamHandler;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.ListenerContext;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.transaction.ListenerAdvice;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@SuppressWarnings("try")
@Tag("full")
class ListenerTransactionTest extends ListenerFixture {
    @Configuration(proxyBeanMethods = false)
    @EnableAsync(proxyTargetClass = true)
    @EnableResilientMethods(proxyTargetClass = true)
    static class Advice {
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor fallback() {
            NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) call -> {
                try {
                    return call.proceed();
                } catch (RuntimeException e) {
                    return null;
                }
            });
            advisor.setMappedName("withFallback");
            advisor.setOrder(0);
            return advisor;
        }
    }

    abstract static class FailsOnce extends Writer {
        void writeAndThrow(String name) {
            if (write(name)) {
                throw new IllegalStateException(name);
            }
        }

        void writeAndMark(String name) {
            if (write(name)) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    static class Marks extends FailsOnce {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c")
        void on(String name) {
            writeAndMark(name);
        }
    }

    static class MarksWithInbox extends FailsOnce {
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on(String name) {
            writeAndMark(name);
        }
    }

    @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c")
    static class MarksInAClass extends FailsOnce {
        @Transactional
        @JetStreamHandler(isDefault = true)
        void on(String name) {
            writeAndMark(name);
        }
    }

    static class HasFallback extends FailsOnce {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c")
        void withFallback(String name) {
            writeAndThrow(name);
        }
    }

    static class HasFallbackAndInbox extends FailsOnce {
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void withFallback(String name) {
            writeAndThrow(name);
        }
    }

    static class Acknowledges extends FailsOnce {
        @Transactional
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                retryDelay = "1ms",
                deadLetter = "dead.c",
                ackMode = AckMode.MANUAL)
        void on(String name, Ack ack) {
            ack.ackSync();
            if (!ack.isSettled()) {
                ack.term("not seen as settled");
            }
            writeAndThrow(name);
        }
    }

    static class AcknowledgesInTemplate extends Writer {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                retryDelay = "1ms",
                deadLetter = "dead.c",
                ackMode = AckMode.MANUAL)
        void on(String name, Ack ack) {
            template.executeWithoutResult(status -> {
                Object savepoint = status.createSavepoint();
                ack.ack();
                if (write(name)) {
                    status.rollbackToSavepoint(savepoint);
                }
            });
        }
    }

    static class Detached extends FailsOnce {
        @Async
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c")
        void on(String name) {
            template.executeWithoutResult(status -> writeAndThrow(name));
        }
    }

    static class DetachedWithInbox extends FailsOnce {
        @Async
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on(String name) {
            writeAndThrow(name);
        }
    }

    static class MarksOnAnotherThread extends FailsOnce {
        @Async
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c")
        Future<?> on(String name) {
            writeAndMark(name);
            return Mono.empty().toFuture();
        }
    }

    static class ReturnsAPlainFuture extends FailsOnce {
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c")
        Future<?> on(String name) {
            FutureTask<?> task =
                    new FutureTask<>(() -> template.executeWithoutResult(status -> writeAndThrow(name)), null);
            new Thread(task).start();
            return task;
        }
    }

    static class HidesAStageWithInbox extends Writer {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        Object on(String name) {
            return write(name)
                    ? Mono.error(new IllegalStateException(name))
                    : Mono.empty().toFuture();
        }
    }

    static class RetriesWithInbox extends FailsOnce {
        @Retryable(delay = 1)
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                retryDelay = "1ms",
                deadLetter = "dead.c",
                inbox = "true",
                maxAttempts = "1")
        void on(String name) {
            writeAndThrow(name);
        }
    }

    static class ThrowsChecked extends Writer {
        @Transactional
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on(String name) throws IOException {
            if (write(name)) {
                throw new IOException(name);
            }
        }
    }

    static class NeedsATransaction extends Writer {
        @Transactional(propagation = Propagation.MANDATORY)
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on(String name) throws IOException {
            if (write(name)) {
                throw new IOException(name);
            }
        }
    }

    static class SupportsATransaction extends FailsOnce {
        @Transactional(propagation = Propagation.SUPPORTS)
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on(String name) {
            writeAndMark(name);
        }
    }

    static class Nests extends FailsOnce {
        @Transactional(propagation = Propagation.NESTED)
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c", inbox = "true")
        void on(String name) {
            writeAndMark(name);
        }
    }

    static class SwallowsItsTimeout extends Writer {
        @Transactional
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                retryDelay = "1ms",
                deadLetter = "dead.c",
                inbox = "true",
                timeout = "300ms",
                maxAttempts = "1000")
        void on(String name) {
            try {
                if (write(name)) {
                    new CountDownLatch(1).await();
                }
            } catch (InterruptedException e) {
                // returns with half of its work done
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Marks.class,
                MarksWithInbox.class,
                MarksInAClass.class,
                HasFallback.class,
                HasFallbackAndInbox.class,
                Acknowledges.class,
                AcknowledgesInTemplate.class,
                Detached.class,
                DetachedWithInbox.class,
                MarksOnAnotherThread.class,
                ReturnsAPlainFuture.class,
                HidesAStageWithInbox.class,
                RetriesWithInbox.class,
                ThrowsChecked.class,
                NeedsATransaction.class,
                SupportsATransaction.class,
                Nests.class,
                SwallowsItsTimeout.class
            })
    void shouldAcknowledgeOnlyTheAttemptThatHasCommitted(Class<?> listener) throws Exception {
        publish("tea");

        run(Advice.class, listener);

        assertThat(calls()).hasSizeGreaterThan(1);
        assertThat(effects()).containsExactly("tea");
    }

    static class SecondProxy implements BeanPostProcessor, Ordered {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (!(bean instanceof Writer)) {
                return bean;
            }
            ProxyFactory factory = new ProxyFactory(bean);
            factory.setProxyTargetClass(true);
            return factory.getProxy();
        }

        @Override
        public int getOrder() {
            return 0;
        }
    }

    @Test
    void shouldFindTheTransactionInANestedProxy() throws Exception {
        publish("tea");

        run(SecondProxy.class, MarksWithInbox.class);

        assertThat(effects()).containsExactly("tea");
    }

    @ParameterizedTest
    @ValueSource(classes = {Marks.class, Detached.class})
    void shouldWarnOfAnAnnotationThatNoProxyApplies(Class<?> listener) {
        Logger log = (Logger) LoggerFactory.getLogger(ListenerAdvice.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);

        try {
            start(beans -> beans.register(listener)).close();
        } finally {
            log.detachAppender(lines);
        }

        assertThat(lines.list).singleElement().asString().contains("finds no proxy");
    }

    static class Observes {
        @Async
        @JetStreamListener(stream = "IN", consumer = "c", retryDelay = "1ms", deadLetter = "dead.c")
        void on(CountDownLatch gate) throws InterruptedException {
            gate.await();
        }
    }

    @Test
    void shouldKeepAsyncForOtherCallers() throws Exception {
        try (ListenerContext context = start(Advice.class, Observes.class)) {
            CountDownLatch gate = new CountDownLatch(1);

            context.bean(Observes.class).on(gate);

            assertThat(gate.getCount()).isOne();
            gate.countDown();
        }
    }

    /** Manages no resource, so that only the outcomes matter. */
    @SuppressWarnings("serial")
    static class ReactiveManager extends AbstractReactiveTransactionManager {
        @Override
        protected Object doGetTransaction(TransactionSynchronizationManager manager) {
            return new Object();
        }

        @Override
        protected Mono<Void> doBegin(
                TransactionSynchronizationManager manager, Object transaction, TransactionDefinition definition) {
            return Mono.<Void>empty().subscribeOn(Schedulers.boundedElastic());
        }

        @Override
        protected Mono<Void> doCommit(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doRollback(TransactionSynchronizationManager manager, GenericReactiveTransaction status) {
            return Mono.empty();
        }
    }

    static class AcknowledgesReactively extends Writer {
        @Transactional("reactive")
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                retryDelay = "1ms",
                deadLetter = "dead.c",
                ackMode = AckMode.MANUAL)
        Mono<Void> on(String name, Ack ack) {
            return Mono.defer(() -> {
                ack.ack();
                calls.arguments().add(name);
                return calls.arguments().size() == 1 ? Mono.error(new IllegalStateException(name)) : Mono.empty();
            });
        }
    }

    abstract static class ReactiveBatches extends Writer {
        Mono<Void> failAtFirst(List<String> names) {
            return Mono.defer(() -> {
                calls.arguments().add(names);
                return names.size() > 1
                        ? Mono.error(new BatchFailureException(Map.of(0, new IllegalStateException())))
                        : Mono.empty();
            });
        }
    }

    static class NamesReactively extends ReactiveBatches {
        @Transactional("reactive")
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "2")
        Mono<Void> on(List<String> names) {
            return failAtFirst(names);
        }
    }

    @SuppressWarnings("NullAway.Init")
    static class NamesInOperator extends ReactiveBatches {
        @Autowired
        ReactiveManager manager;

        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "2")
        Mono<Void> on(List<String> names) {
            return TransactionalOperator.create(manager).transactional(failAtFirst(names));
        }
    }

    private void runReactive(Class<?> listener) {
        try (ListenerContext context = start(beans -> {
            beans.registerBean("reactive", ReactiveManager.class);
            beans.register(Transactions.class, listener);
        })) {
            awaitSettled();
        }
    }

    @Test
    void shouldDropAnAckWithItsReactiveTransaction() throws Exception {
        publish("tea");

        runReactive(AcknowledgesReactively.class);

        assertThat(calls()).containsExactly("tea", "tea");
    }

    @ParameterizedTest
    @ValueSource(classes = {NamesReactively.class, NamesInOperator.class})
    void shouldRepeatTheRestOfABatchAfterAReactiveRollback(Class<?> listener) throws Exception {
        publish("bad", "tea");

        runReactive(listener);

        assertThat(calls()).containsExactly(List.of("bad", "tea"), List.of("tea"));
    }
}
