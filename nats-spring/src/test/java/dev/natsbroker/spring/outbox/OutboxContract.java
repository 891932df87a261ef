package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.outbox.table.RelayLease;
import dev.natsbroker.spring.transaction.Inbox;
import io.nats.client.api.MessageInfo;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** What outbox and inbox do on every database. */
abstract class OutboxContract extends TransactionPhasesContract {

    private static void onAnotherThread(Runnable work) {
        assertThat(CompletableFuture.runAsync(work, task -> new Thread(task).start()))
                .succeedsWithin(LIMIT);
    }

    @Test
    void shouldPublishWhatCommitsWithoutPolling() throws Exception {
        // given
        startRelay(NEVER);
        TransactionTemplate nested = new TransactionTemplate(database.transactionManager());
        nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

        // when
        transaction.executeWithoutResult(status -> {
            publisher.publish("out.a", "rolled back");
            status.setRollbackOnly();
        });
        inTransaction(() -> {
            publisher.publish("out.a", "1");
            nested.executeWithoutResult(status -> {
                publisher.publish("out.a", "rolled back to a savepoint");
                status.setRollbackOnly();
            });
            publisher.publish("out.a", null);
        });
        publisher.publish("out.a", "without a transaction");

        // then
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactly("1", "", "without a transaction");
    }

    @Test
    void shouldKeepHeadersAndTheCallersId() throws Exception {
        // given
        Headers headers = new Headers().put("Nats-Msg-Id", "mine").put("Many", "a:b", "c");
        publisher.publishInOrder("Köln \uD83D\uDE00".repeat(200), "out.a", "1", headers);
        publisher.publishInOrder("Köln \uD83D\uDE00".repeat(200), "out.b", "the same id", headers);

        // when
        startRelay(NEVER);

        // then
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactly("1");
        MessageInfo message = messages("OUT").get(0);
        assertThat(message.getHeaders().get("Nats-Msg-Id")).containsExactly("mine");
        assertThat(message.getHeaders().get("Many")).containsExactly("a:b", "c");
    }

    @Test
    void shouldNeitherSkipNorWaitForARowThatCommitsLate() throws Exception {
        // given
        startRelay(NEVER);

        // when
        inTransaction(() -> {
            publisher.publish("out.a", "first id");
            onAnotherThread(() -> {
                inTransaction(() -> IntStream.range(0, 20).forEach(i -> publisher.publish("out.a", "later id")));
                awaitWaiting(0);
            });
        });

        // then
        awaitWaiting(0);
        assertThat(stored("OUT")).hasSize(21).endsWith("first id");
    }

    @Test
    void shouldKeepWhatIsPublishedAfterTheCommit() throws Exception {
        // when
        inTransaction(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                publisher.publish("out.a", "after commit");
            }

            @Override
            public void afterCompletion(int status) {
                publisher.publish("out.a", "after completion");
            }
        }));
        startRelay(NEVER);

        // then
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactly("after commit", "after completion");
    }

    @Test
    void shouldKeepTheOrderOfEachKeyWithSeveralInstances() throws Exception {
        // given
        List<JdbcOutbox> instances = IntStream.range(0, 3)
                .mapToObj(i -> new JdbcOutbox(database, connections, SendObservations.NONE))
                .toList();
        instances.forEach(instance -> startRelay(instance, new RelaySettings(NEVER, NEVER, LIMIT)));

        // when
        for (int i = 0; i < 120; i++) {
            publisherOf(instances.get(i % 3)).publishInOrder("key" + i % 4, "out." + i, Integer.toString(i));
        }

        // then
        awaitWaiting(0);
        List<Integer> numbers = stored("OUT").stream().map(Integer::valueOf).toList();
        assertThat(numbers).hasSize(120).doesNotHaveDuplicates();
        IntStream.range(0, 4)
                .forEach(key ->
                        assertThat(numbers.stream().filter(i -> i % 4 == key)).isSorted());
    }

    @Test
    void shouldParkARejectedRowUntilItIsRetriedOrDiscarded() throws Exception {
        // given
        streams.updateStream(stream("OUT", "out.>").maximumMessageSize(500).build());
        publisher.publishInOrder("a", "out.large", "a".repeat(1000));
        publisher.publishInOrder("a", "out.small", "behind a");
        publisher.publishInOrder("b", "out.large", "b".repeat(1000));
        publisher.publishInOrder("b", "out.small", "behind b");

        // when
        startRelay(NEVER);
        await().until(() -> outbox.backlog().parked().count() == 2);
        publisher.publishInOrder("c", "out.small", "other key");
        awaitWaiting(2);

        // then
        assertThat(stored("OUT")).containsExactly("other key");
        List<ParkedMessage> parked = outbox.parked(10);
        assertThat(parked).extracting(ParkedMessage::key).containsExactly("a", "b");
        assertThat(parked.get(0).reason()).contains("10054");
        assertThat(outbox.discard(parked.get(0).id() + 1)).as("not parked").isFalse();

        assertThat(outbox.discard(parked.get(0).id())).isTrue();
        awaitWaiting(1);
        streams.updateStream(stream("OUT", "out.>").build());
        assertThat(outbox.retry(parked.get(1).id())).isTrue();
        awaitWaiting(0);
        assertThat(stored("OUT")).containsExactly("other key", "behind a", "b".repeat(1000), "behind b");
    }

    @Test
    void shouldWaitForAStreamThatDoesNotExistYet() throws Exception {
        // given
        publisher.publish("later.a", "1");
        publisher.publish("later.a", "2");
        startRelay(OFTEN);
        await().until(() -> operator.queryForList("SELECT id FROM nats_outbox WHERE reason LIKE 'no stream%'")
                        .size()
                == 1);
        assertThat(outbox.backlog().waiting().oldest()).isLessThan(NEVER);

        // when
        streams.addStream(stream("LATER", "later.>").build());

        // then
        awaitWaiting(0);
        assertThat(stored("LATER")).containsExactly("1", "2");
    }

    @Test
    void shouldGiveTheLeaseToOneRelayUntilItIsReleasedOrExpires() {
        // given
        AtomicLong time = new AtomicLong();
        RelayLease paused = new RelayLease(database.tables(), NEVER, time::get);
        RelayLease other = new RelayLease(database.tables(), NEVER, () -> 0);
        assertThat(other.acquire()).isTrue();
        assertThat(paused.acquire()).isFalse();
        other.release();
        assertThat(paused.acquire()).isTrue();
        assertThat(other.acquire()).isFalse();

        // when
        time.set(NEVER.toNanos());
        operator.update(
                "UPDATE nats_outbox_lease SET expires_at = "
                        + database.tables().dialect().nowPlusMillis(),
                -1000);

        // then
        assertThat(paused.isValid()).isFalse();
        assertThat(other.acquire()).isTrue();
        paused.release();
        assertThat(paused.acquire()).isFalse();
    }

    @Test
    void shouldNameMissingTablesAndWhatToDo() {
        operator.execute("DROP TABLE nats_inbox");

        assertThatThrownBy(database::requireTables)
                .hasMessageContainingAll(
                        ".nats_inbox]", database.tables().dialect().location(), "initialize-schema");
        database.createTables();
        database.requireTables();
    }

    private boolean record(String consumer, String messageId) throws Exception {
        AtomicBoolean isNew = new AtomicBoolean();
        new JdbcInbox(outbox).inTransaction(inbox -> isNew.set(inbox.record(consumer, messageId)));
        return isNew.get();
    }

    @Test
    void shouldRecordAMessageOnceForEachConsumer() throws Exception {
        String longId = "\0" + "x".repeat(5000);

        assertThat(List.of(record("ab", "c"), record("a", "bc"), record("a", "BC"), record("a", longId + 1)))
                .containsOnly(true);
        assertThat(record("a", longId + 2)).isTrue();
        assertThat(List.of(record("ab", "c"), record("a", longId + 1))).containsOnly(false);
    }

    @Test
    void shouldGoOnWithTheTransactionAfterARepeat() throws Exception {
        // given
        record("c", "1");
        List<Boolean> areNew = new ArrayList<>();

        // when
        new JdbcInbox(outbox).inTransaction(inbox -> {
            areNew.addAll(List.of(inbox.record("c", "1"), inbox.record("c", "2"), inbox.record("c", "2")));
            inbox.publish("key", NatsMessage.builder().subject("out.result").build());
        });

        // then
        assertThat(areNew).containsExactly(false, true, false);
        assertThat(outbox.backlog().waiting().count()).isOne();
    }

    @Test
    void shouldForgetAMessageWhoseTransactionFails() throws Exception {
        assertThat(failureOf(inbox -> {
                    throw new IOException("checked");
                }))
                .hasMessage("checked");
        assertThat(failureOf(inbox -> transaction.executeWithoutResult(TransactionStatus::setRollbackOnly)))
                .isInstanceOf(UnexpectedRollbackException.class);

        assertThat(outbox.backlog().waiting().count()).isZero();
        assertThat(record("c", "1")).isTrue();
    }

    private Throwable failureOf(Inbox.Work work) {
        return catchThrowable(() -> new JdbcInbox(outbox).inTransaction(inbox -> {
            inbox.record("c", "1");
            publisher.publish("out.a", "result");
            work.run(inbox);
        }));
    }

    @Test
    void shouldFailUnlessTheTransactionSurvivesACaughtError() throws Exception {
        // when
        Throwable failure = failureOf(inbox -> assertThatThrownBy(
                        () -> new JdbcTemplate(pool).update("INSERT INTO nats_outbox_lease (id) VALUES (NULL)"))
                .isInstanceOf(DataAccessException.class));

        // then
        boolean isRecorded = !record("c", "1");
        assertThat(failure == null).isEqualTo(isRecorded);
    }

    @Test
    void shouldLetOneOfTwoConcurrentTransactionsRecordAMessage() throws Exception {
        // given
        CountDownLatch begun = new CountDownLatch(1);
        AtomicBoolean isNew = new AtomicBoolean(true);
        FutureTask<Boolean> second = new FutureTask<>(() -> {
            new JdbcInbox(outbox).inTransaction(inbox -> {
                begun.countDown();
                isNew.set(inbox.record("c", "1"));
            });
            return isNew.get();
        });

        // when
        new JdbcInbox(outbox).inTransaction(inbox -> {
            inbox.record("c", "1");
            new Thread(second).start();
            begun.await();
        });

        // then
        assertThat(second).succeedsWithin(LIMIT).isEqualTo(false);
    }

    @Test
    void shouldPruneOldRowsInBatches() throws Exception {
        // given
        JdbcInbox inbox = new JdbcInbox(outbox);
        inbox.inTransaction(old -> IntStream.range(0, 501).forEach(i -> old.record("c", "old" + i)));
        Duration age = Duration.ofDays(40);
        operator.update(
                "UPDATE nats_inbox SET created_at = "
                        + database.tables().dialect().nowPlusMillis(),
                -age.toMillis());
        record("c", "new");
        assertThat(inbox.rows().oldest()).isBetween(age.minusHours(2), age.plusHours(2));

        // when
        assertThat(JdbcInbox.prune(database.tables(), Duration.ofDays(30))).isTrue();
        assertThat(inbox.rows().count()).isEqualTo(2);
        assertThat(JdbcInbox.prune(database.tables(), Duration.ofDays(30))).isFalse();

        // then
        assertThat(record("c", "new")).isFalse();
        assertThat(record("c", "old7")).isTrue();
        assertThat(operator.queryForObject(database.tables().estimateInboxRows(), Long.class))
                .isNotNull();
    }
}
