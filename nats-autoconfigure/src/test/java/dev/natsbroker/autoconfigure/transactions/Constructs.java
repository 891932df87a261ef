package dev.natsbroker.autoconfigure.transactions;

import dev.natsbroker.autoconfigure.transactions.Construct.Expect;
import dev.natsbroker.autoconfigure.transactions.Construct.Published;
import dev.natsbroker.autoconfigure.transactions.Construct.Refused;
import dev.natsbroker.spring.transaction.TransactionalPublisher;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** What Spring's reference lets stand around a publish or a listener. Each class here is part of {@link TransactionMatrixTest}. */
final class Constructs {

    private Constructs() {}

    static class Nothing extends Construct {
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class Required extends Construct {
        @Transactional(propagation = Propagation.REQUIRED)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class RequiresNew extends Construct {
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class Nested extends Construct {
        @Transactional(propagation = Propagation.NESTED)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class Supports extends Construct {
        @Transactional(propagation = Propagation.SUPPORTS)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    @Expect(refused = Refused.WITHOUT_INBOX)
    static class Mandatory extends Construct {
        @Transactional(propagation = Propagation.MANDATORY)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    @Expect(refused = Refused.WITH_INBOX)
    static class NotSupported extends Construct {
        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    @Expect(refused = Refused.WITH_INBOX)
    static class Never extends Construct {
        @Transactional(propagation = Propagation.NEVER)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class Serializable extends Construct {
        @Transactional(isolation = Isolation.SERIALIZABLE, timeout = 600)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class CommitsDespiteException extends Construct {
        @Transactional(noRollbackFor = IllegalStateException.class)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class ThrowsChecked extends Construct {
        @Transactional
        public void on(List<String> orders) throws IOException {
            try {
                work(orders);
            } catch (IllegalStateException e) {
                throw new IOException(e);
            }
        }
    }

    static class RollsBackForChecked extends Construct {
        @Transactional(rollbackFor = IOException.class)
        public void on(List<String> orders) throws IOException {
            try {
                work(orders);
            } catch (IllegalStateException e) {
                throw new IOException(e);
            }
        }
    }

    static class SetsRollbackOnly extends Construct {
        @Transactional
        public void on(List<String> orders) {
            try {
                work(orders);
            } catch (IllegalStateException e) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    static class CatchesTheFailureOfAParticipant extends Construct {
        @Transactional
        public void on(List<String> orders) {
            try {
                within(TransactionDefinition.PROPAGATION_REQUIRED, orders);
            } catch (IllegalStateException e) {
                // The participant has marked the transaction.
            }
        }
    }

    static class Template extends Construct {
        public void on(List<String> orders) {
            within(TransactionDefinition.PROPAGATION_REQUIRED, orders);
        }
    }

    @Expect(separate = true)
    static class CallsRequiresNew extends Construct {
        @Transactional
        public void on(List<String> orders) {
            within(TransactionDefinition.PROPAGATION_REQUIRES_NEW, orders);
        }
    }

    @Expect(withJpa = false)
    static class CallsNested extends Construct {
        @Transactional
        public void on(List<String> orders) {
            within(TransactionDefinition.PROPAGATION_NESTED, orders);
        }
    }

    static class SecondManagerOfTheDatabase extends Construct {
        @Transactional("second")
        public void on(List<String> orders) {
            work(orders);
        }
    }

    @Expect(refused = Refused.ALWAYS)
    static class ManagerOfAnotherDatabase extends Construct {
        @Transactional("foreign")
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class PublishesInBeforeCommit extends Construct {
        @Transactional
        public void on(List<String> orders) {
            shop.place(
                    orders,
                    attempt ->
                            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                                @Override
                                public void beforeCommit(boolean readOnly) {
                                    publish(attempt);
                                }
                            }));
        }
    }

    static class PublishesInBeforeCompletion extends Construct {
        @Transactional
        public void on(List<String> orders) {
            shop.place(
                    orders,
                    attempt ->
                            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                                @Override
                                public void beforeCompletion() {
                                    publish(attempt);
                                }
                            }));
        }
    }

    static class PublishesInAfterCommit extends Construct {
        @Transactional
        public void on(List<String> orders) {
            shop.place(
                    orders,
                    attempt ->
                            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                                @Override
                                public void afterCommit() {
                                    publish(attempt);
                                }
                            }));
        }
    }

    @Expect(published = Published.ALL)
    static class PublishesInAfterCompletion extends Construct {
        @Transactional
        public void on(List<String> orders) {
            shop.place(
                    orders,
                    attempt ->
                            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                                @Override
                                public void afterCompletion(int status) {
                                    publish(attempt);
                                }
                            }));
        }
    }

    /** Spring calls the listeners below for these events. */
    record Placed(String attempt, TransactionPhase phase, boolean joins) {}

    static class EventListeners {
        private final TransactionalPublisher publisher;
        private final TransactionTemplate service;

        EventListeners(TransactionalPublisher publisher, PlatformTransactionManager manager) {
            this.publisher = publisher;
            this.service = new TransactionTemplate(manager);
        }

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void beforeCommit(Placed event) {
            publish(event, TransactionPhase.BEFORE_COMMIT);
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMMIT)
        void afterCommit(Placed event) {
            publish(event, TransactionPhase.AFTER_COMMIT);
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        void afterRollback(Placed event) {
            publish(event, TransactionPhase.AFTER_ROLLBACK);
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        void afterCompletion(Placed event) {
            publish(event, TransactionPhase.AFTER_COMPLETION);
        }

        private void publish(Placed event, TransactionPhase phase) {
            if (event.phase() == phase && event.joins()) {
                service.executeWithoutResult(status -> publisher.publish("out", event.attempt()));
            } else if (event.phase() == phase) {
                publisher.publish("out", event.attempt());
            }
        }
    }

    static class EventBeforeCommit extends Construct {
        @Transactional
        public void on(List<String> orders) {
            shop.place(
                    orders, attempt -> events.publishEvent(new Placed(attempt, TransactionPhase.BEFORE_COMMIT, false)));
        }
    }

    static class EventAfterCommit extends Construct {
        @Transactional
        public void on(List<String> orders) {
            shop.place(
                    orders, attempt -> events.publishEvent(new Placed(attempt, TransactionPhase.AFTER_COMMIT, false)));
        }
    }

    @Expect(published = Published.ROLLED_BACK)
    static class EventAfterRollback extends Construct {
        @Transactional
        public void on(List<String> orders) {
            shop.place(
                    orders,
                    attempt -> events.publishEvent(new Placed(attempt, TransactionPhase.AFTER_ROLLBACK, false)));
        }
    }

    @Expect(published = Published.ALL)
    static class EventAfterCompletion extends Construct {
        @Transactional
        public void on(List<String> orders) {
            shop.place(
                    orders,
                    attempt -> events.publishEvent(new Placed(attempt, TransactionPhase.AFTER_COMPLETION, false)));
        }
    }

    static class EventAfterCommitCallsRequired extends Construct {
        @Transactional
        public void on(List<String> orders) {
            shop.place(
                    orders, attempt -> events.publishEvent(new Placed(attempt, TransactionPhase.AFTER_COMMIT, true)));
        }
    }

    static class Asynchronous extends Construct {
        @Async
        @Transactional
        public void on(List<String> orders) {
            work(orders);
        }
    }

    @Expect(refused = Refused.WITH_INBOX)
    static class AsynchronousWithResult extends Construct {
        @Async
        @Transactional
        public Future<Boolean> on(List<String> orders) {
            work(orders);
            return CompletableFuture.completedFuture(true);
        }
    }

    @Expect(refused = Refused.WITH_INBOX)
    static class ReturnsFuture extends Construct {
        public CompletableFuture<Void> on(List<String> orders) {
            return CompletableFuture.runAsync(() -> within(TransactionDefinition.PROPAGATION_REQUIRED, orders));
        }
    }

    @Expect(refused = Refused.WITH_INBOX)
    static class ReturnsFailedFuture extends Construct {
        @Transactional
        public CompletableFuture<Void> on(List<String> orders) {
            return CompletableFuture.runAsync(() -> work(orders), Runnable::run);
        }
    }

    @Expect(refused = Refused.WITH_INBOX)
    static class ReturnsMono extends Construct {
        public Mono<Void> on(List<String> orders) {
            return Mono.<Void>fromRunnable(() -> within(TransactionDefinition.PROPAGATION_REQUIRED, orders))
                    .subscribeOn(Schedulers.boundedElastic());
        }
    }

    static class Retries extends Construct {
        @Retryable(maxRetries = 1, delay = 0)
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class RetriesItsTransaction extends Construct {
        @Retryable(maxRetries = 1, delay = 0)
        @Transactional
        public void on(List<String> orders) {
            work(orders);
        }
    }

    static class Cached extends Construct {
        @Cacheable("orders")
        @Transactional
        public boolean on(List<String> orders) {
            work(orders);
            return true;
        }
    }

    static class Limited extends Construct {
        @ConcurrencyLimit(1)
        @Transactional
        public void on(List<String> orders) {
            work(orders);
        }
    }
}
