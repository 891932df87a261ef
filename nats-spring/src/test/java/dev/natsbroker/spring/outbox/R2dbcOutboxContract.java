package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.observation.SendContext;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import dev.natsbroker.spring.transaction.ReactiveTransactionalPublisher;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import io.nats.client.impl.Headers;
import io.r2dbc.pool.ConnectionPool;
import io.r2dbc.pool.ConnectionPoolConfiguration;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import reactor.core.publisher.Mono;

/** What reactive transactions store, on each database. The pool has one connection, unless a test suspends a transaction. */
abstract class R2dbcOutboxContract extends OutboxFixture {
    private static final Mono<Void> FAILURE = Mono.error(new IllegalStateException("no stock"));

    ConnectionPool factory;
    ReactiveTransactionalPublisher events;

    abstract String r2dbcUrl();

    void connect(int size, boolean autoCommit) {
        factory = new ConnectionPool(ConnectionPoolConfiguration.builder(ConnectionFactories.get(r2dbcUrl()))
                .initialSize(0)
                .maxSize(size)
                .postAllocate(connection -> connection.setAutoCommit(autoCommit))
                .build());
        events = publisherOn(factory, SendObservations.NONE);
    }

    ReactiveTransactionalPublisher publisherOn(ConnectionFactory on, SendObservations observations) {
        return new ReactiveTransactionalPublisher(new R2dbcOutbox(outbox, on, observations), new PayloadConverters());
    }

    @AfterEach
    void closeFactory() {
        factory.dispose();
    }

    private Mono<Void> publish(String text) {
        return events.publish("out.a", text);
    }

    private Mono<Void> in(Propagation propagation, Mono<Void> work) {
        return in(factory, propagation, work);
    }

    static Mono<Void> in(ConnectionFactory of, Propagation propagation, Mono<Void> work) {
        return TransactionalOperator.create(
                        new R2dbcTransactionManager(of), new DefaultTransactionDefinition(propagation.value()))
                .transactional(work);
    }

    private void commit(Mono<Void> work) {
        in(Propagation.REQUIRED, work).block(LIMIT);
    }

    private void rollBack(Mono<Void> work) {
        assertThatThrownBy(() -> commit(work.then(FAILURE))).hasMessage("no stock");
    }

    List<String> sent() throws Exception {
        startRelay(OFTEN);
        awaitWaiting(0);
        return stored("OUT");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStoreWhatCommitsAndWakeTheRelay(boolean autoCommit) throws Exception {
        connect(1, autoCommit);
        startRelay(NEVER);

        rollBack(publish("rolled back"));
        commit(publish("one").then(publish("two")));
        awaitWaiting(0);
        publish("alone").block(LIMIT);
        awaitWaiting(0);

        assertThat(stored("OUT")).containsExactly("one", "two", "alone");
        assertThat(operator.queryForList("SELECT id FROM nats_inbox")).isEmpty();
    }

    @Test
    void shouldFollowEachPropagation() throws Exception {
        connect(2, true);

        for (Propagation inner : Propagation.values()) {
            if (inner != Propagation.NEVER) {
                rollBack(in(inner, publish(inner + " in a rollback")));
            }
        }
        commit(in(Propagation.NESTED, publish("savepoint").then(FAILURE))
                .onErrorComplete()
                .then(in(Propagation.MANDATORY, publish("joined"))));

        assertThat(sent()).containsExactly("REQUIRES_NEW in a rollback", "NOT_SUPPORTED in a rollback", "joined");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCommitOnTheConnectionOfAScopeWithoutTransaction(boolean autoCommit) throws Exception {
        connect(1, autoCommit);
        Mono<Void> query = DatabaseClient.create(factory).sql("SELECT 1").then();

        in(Propagation.SUPPORTS, query.then(publish("supports"))).block(LIMIT);
        in(Propagation.NEVER, publish("never").then(query)).block(LIMIT);

        assertThat(sent()).containsExactly("supports", "never");
    }

    @Test
    void shouldDiscardWhatIsCancelled() throws Exception {
        connect(1, true);
        AtomicInteger written = new AtomicInteger();
        var running = in(
                        Propagation.REQUIRED,
                        publish("cancelled")
                                .doOnSuccess(nothing -> written.incrementAndGet())
                                .then(Mono.never()))
                .subscribe();
        await().until(() -> written.get() == 1);

        running.dispose();
        commit(publish("next"));

        assertThat(sent()).containsExactly("next");
    }

    @Test
    void shouldPublishForEachSubscriptionThatCommits() throws Exception {
        connect(1, true);
        Mono<Void> message = publish("again");
        AtomicInteger attempts = new AtomicInteger();

        in(
                        Propagation.REQUIRED,
                        message.then(Mono.defer(() -> attempts.incrementAndGet() < 3 ? FAILURE : Mono.empty())))
                .retry(2)
                .block(LIMIT);
        message.block(LIMIT);

        assertThat(sent()).containsExactly("again", "again");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPublishFromEachCallback(boolean autoCommit) throws Exception {
        connect(1, autoCommit);
        Mono<Void> callbacks = register(new TransactionSynchronization() {
            @Override
            public Mono<Void> beforeCommit(boolean readOnly) {
                return publish("before commit");
            }

            @Override
            public Mono<Void> beforeCompletion() {
                return publish("before completion");
            }

            @Override
            public Mono<Void> afterCommit() {
                return publish("after commit");
            }

            @Override
            public Mono<Void> afterCompletion(int status) {
                return publish(status == STATUS_COMMITTED ? "committed" : "rolled back");
            }
        });

        commit(callbacks);
        rollBack(callbacks.then(publish("discarded")));

        assertThat(sent())
                .containsExactly("before commit", "before completion", "after commit", "committed", "rolled back");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldStoreOrRefuseWhatJoinsAnEndedTransaction(boolean autoCommit) throws Exception {
        connect(1, autoCommit);
        AtomicInteger accepted = new AtomicInteger();

        commit(afterCommit(
                in(Propagation.REQUIRED, publish("fails").then(FAILURE)).onErrorComplete()));
        commit(afterCommit(in(Propagation.REQUIRED, publish("joins"))
                .doOnSuccess(nothing -> accepted.incrementAndGet())
                .onErrorComplete(IllegalTransactionStateException.class)));

        assertThat(sent()).hasSize(accepted.get()).doesNotContain("fails");
    }

    private static Mono<Void> afterCommit(Mono<Void> work) {
        return register(new TransactionSynchronization() {
            @Override
            public Mono<Void> afterCommit() {
                return work;
            }
        });
    }

    private static Mono<Void> register(TransactionSynchronization callbacks) {
        return TransactionSynchronizationManager.forCurrentTransaction()
                .doOnNext(scope -> scope.registerSynchronization(callbacks))
                .then();
    }

    @Test
    void shouldRefuseTransactionsThatTheRowCannotJoin() throws Exception {
        connect(1, true);
        ConnectionFactory other = ConnectionFactories.get(r2dbcUrl());
        Mono<Void> query = DatabaseClient.create(factory).sql("SELECT 1").then();

        for (Mono<Void> work : List.of(
                in(other, Propagation.REQUIRED, publish("other")),
                in(other, Propagation.REQUIRED, query.then(publish("other, after a query"))),
                in(Propagation.REQUIRED, in(other, Propagation.REQUIRED, publish("other inside"))))) {
            assertThatThrownBy(() -> work.block(LIMIT))
                    .hasMessageContaining("not one of the outbox's ConnectionFactory");
        }
        assertThatThrownBy(() -> inTransaction(() -> publish("blocking").block(LIMIT)))
                .hasMessageContaining("use TransactionalPublisher");
        in(other, Propagation.REQUIRED, in(Propagation.REQUIRED, publish("own inside")))
                .block(LIMIT);

        assertThat(sent()).containsExactly("own inside");
    }

    @Test
    void shouldSignalWhatCanNeverBeSent() throws Exception {
        connect(1, true);
        Mono<Void> wildcard = events.publish("out.*", "text");
        Mono<Void> large = events.publish("out.a", new byte[2 << 20]);

        assertThatThrownBy(() -> commit(publish("before").then(wildcard))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> commit(large.onErrorContinue((error, value) -> {})))
                .isInstanceOf(PayloadTooLargeException.class);
        assertThat(sent()).isEmpty();
    }

    @Test
    void shouldWriteTheRowThatJdbcWrites() {
        connect(1, true);
        Headers id = new Headers().put("Nats-Msg-Id", "1");

        for (byte[] payload : List.of(new byte[] {0, -1, '\'', '\\'}, new byte[0])) {
            publisher.publishInOrder("clé", "out.a", payload, id);
            commit(events.publishInOrder("clé", "out.a", payload, id));
        }

        List<Map<String, Object>> rows = operator.queryForList(
                "SELECT key_hash, ordering_key, subject, headers, payload, bytes FROM nats_outbox ORDER BY id");
        assertThat(rows.get(1)).containsAllEntriesOf(rows.get(0));
        assertThat(rows.get(3)).containsAllEntriesOf(rows.get(2));
    }

    @Test
    void shouldContinueTheTraceOfTheSubscriber() throws Exception {
        connect(1, true);
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<SendContext>() {
            @Override
            public void onStart(SendContext context) {
                String parent = context.getParentObservation().getContextView().getName();
                context.getSetter().set(context.getCarrier(), "parent", parent);
            }

            @Override
            public boolean supportsContext(Observation.Context context) {
                return context instanceof SendContext;
            }
        });

        publisherOn(factory, new SendObservations(registry, null, "default"))
                .publish("out.a", "traced")
                .contextWrite(context ->
                        context.put(ObservationThreadLocalAccessor.KEY, Observation.start("request", registry)))
                .block(LIMIT);

        assertThat(sent()).containsExactly("traced");
        assertThat(messages("OUT").get(0).getHeaders().getFirst("parent")).isEqualTo("request");
    }
}
