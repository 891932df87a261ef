package dev.natsbroker.spring.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.BatchStoppedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@Tag("full")
class RolledBackBatchTest extends ListenerFixture {
    @RegisterExtension
    final LogCapture log = new LogCapture();

    abstract static class Batches extends Writer {
        void writeAndName(List<String> names) {
            writeAll(names.stream().filter(name -> !name.equals("bad")).toList());
            if (names.contains("bad")) {
                throw named(names);
            }
        }

        void writeUnlessBad(String name) {
            write(name);
            if (name.equals("bad")) {
                throw new IllegalStateException(name);
            }
        }

        static BatchFailureException named(List<String> names) {
            return new BatchFailureException(Map.of(names.indexOf("bad"), new IllegalStateException("bad")));
        }

        void writeAndFailAtCommit(List<String> names) {
            writeAll(names);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    if (names.contains("bad")) {
                        throw new IllegalStateException("flush");
                    }
                }
            });
        }
    }

    static class Names extends Batches {
        @Transactional
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            writeAndName(names);
        }
    }

    static class DiscardsInTemplate extends Writer {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                batch = true,
                batchWait = "1h",
                batchSize = "2")
        void on(List<String> names) {
            template.executeWithoutResult(status -> {
                writeAll(names);
                status.setRollbackOnly();
            });
        }
    }

    @Test
    void shouldAcknowledgeABatchWhoseCodeRollsBackItselfAndReturns() throws Exception {
        publish("tea", "milk");

        run(DiscardsInTemplate.class);

        assertThat(calls()).containsExactly(List.of("tea", "milk"));
        assertThat(effects()).isEmpty();
    }

    static class NamesInTemplate extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            template.executeWithoutResult(status -> writeAndName(names));
        }
    }

    static class NamesAfterTemplate extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            try {
                template.executeWithoutResult(status -> writeAndFailAtCommit(names));
            } catch (IllegalStateException e) {
                throw named(names);
            }
        }
    }

    static class NamesOnAnotherThread extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        Mono<Void> on(List<String> names) {
            return Mono.<Void>fromRunnable(() -> template.executeWithoutResult(status -> writeAndName(names)))
                    .subscribeOn(Schedulers.boundedElastic());
        }
    }

    static class CommitsInSpiteOfNames extends Batches {
        @Transactional(noRollbackFor = BatchFailureException.class)
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            writeAndName(names);
        }
    }

    static class CommitsInSpiteOfNamesWithInbox extends Batches {
        @Transactional(noRollbackFor = BatchFailureException.class)
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4",
                inbox = "true")
        void on(List<String> names) {
            writeAndName(names);
        }
    }

    static class HasNoTransaction extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            for (String name : names) {
                template.executeWithoutResult(status -> {
                    write(name);
                    if (name.equals("bad")) {
                        status.setRollbackOnly();
                    }
                });
            }
            throw named(names).othersCommitted();
        }
    }

    static class FailsAtCommit extends Batches {
        @Transactional
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            writeAndFailAtCommit(names);
        }
    }

    static class FailsAtCommitOfTemplate extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            template.executeWithoutResult(status -> writeAndFailAtCommit(names));
        }
    }

    static class FailsAtCommitOfInbox extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4",
                inbox = "true")
        void on(List<String> names) {
            writeAndFailAtCommit(names);
        }
    }

    static class AcknowledgesAndRollsBack extends Batches {
        @Transactional
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4",
                ackMode = AckMode.MANUAL)
        void on(List<String> names, Ack ack) {
            writeAll(names);
            ack.ack();
            if (names.contains("bad")) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
        }
    }

    static class CommitsBefore extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            template.executeWithoutResult(status -> jdbc.execute("SELECT 1"));
            try {
                template.executeWithoutResult(status -> writeAndFailAtCommit(names));
            } catch (IllegalStateException e) {
                throw named(names);
            }
        }
    }

    /** Two transactions for two messages, of which only the second is rolled back, as if each had its own. */
    static class AuditsAPair extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "2")
        void on(List<String> names) {
            template.executeWithoutResult(status -> jdbc.execute("SELECT 1"));
            try {
                template.executeWithoutResult(status -> names.forEach(this::writeUnlessBad));
            } catch (IllegalStateException e) {
                throw named(names);
            }
        }
    }

    @Test
    void shouldNotTakeOtherCommitsForThoseOfTheMessages() throws Exception {
        publish("a", "bad");

        run(AuditsAPair.class);

        assertThat(effects()).containsExactly("a");
        awaitDeadLetters("bad");
    }

    static class CommitsAfter extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            try {
                template.executeWithoutResult(status -> writeAndFailAtCommit(names));
            } catch (IllegalStateException e) {
                template.executeWithoutResult(status -> jdbc.execute("SELECT 1"));
                throw named(names);
            }
        }
    }

    static class CommitsBeforeAndNamesNothing extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            template.executeWithoutResult(status -> jdbc.execute("SELECT 1"));
            template.executeWithoutResult(status -> writeAndFailAtCommit(names));
        }
    }

    static class JoinsAnotherThread extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            try {
                CompletableFuture.runAsync(() -> template.executeWithoutResult(status -> writeAndFailAtCommit(names)))
                        .join();
            } catch (CompletionException e) {
                throw named(names);
            }
        }
    }

    static class JoinsAnotherThreadBesideOtherRequests extends JoinsAnotherThread {
        @Override
        void on(List<String> names) {
            names.forEach(name -> letAnotherRequestCommit());
            super.on(names);
        }

        private void letAnotherRequestCommit() {
            CompletableFuture.runAsync(() -> template.executeWithoutResult(status -> jdbc.execute("SELECT 1")))
                    .join();
        }
    }

    static class RollsBackToASavepoint extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            TransactionTemplate nested = new TransactionTemplate(template.getTransactionManager());
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            template.executeWithoutResult(outer -> nested.executeWithoutResult(status -> {
                writeAll(names);
                if (names.contains("bad")) {
                    status.setRollbackOnly();
                }
            }));
            if (names.contains("bad")) {
                throw named(names);
            }
        }
    }

    static class StopsAtTheFirstFailure extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            for (int i = 0; i < names.size(); i++) {
                String name = names.get(i);
                try {
                    template.executeWithoutResult(status -> writeUnlessBad(name));
                } catch (IllegalStateException e) {
                    throw new BatchStoppedException(i, e).othersCommitted();
                }
            }
        }
    }

    static class ClaimsWhatItsOwnTransactionUndoes extends StopsAtTheFirstFailure {
        @Override
        @Transactional
        void on(List<String> names) {
            super.on(names);
        }
    }

    static class CommitsEach extends Batches {
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "4")
        void on(List<String> names) {
            Map<Integer, Exception> failures = new HashMap<>();
            for (String name : names) {
                try {
                    book(name);
                } catch (RuntimeException e) {
                    failures.put(names.indexOf(name), e);
                }
            }
            if (!failures.isEmpty()) {
                throw failure(failures);
            }
        }

        BatchFailureException failure(Map<Integer, Exception> failures) {
            return new BatchFailureException(failures).othersCommitted();
        }

        void letAnotherRequestRollBack() {
            CompletableFuture.runAsync(() -> template.executeWithoutResult(status -> status.setRollbackOnly()))
                    .join();
        }

        void book(String name) {
            template.executeWithoutResult(status -> writeUnlessBad(name));
        }
    }

    static class CommitsEachOnAnotherThread extends CommitsEach {
        @Override
        void book(String name) {
            CompletableFuture.runAsync(() -> super.book(name)).join();
        }
    }

    static class CommitsEachBesideOtherWork extends CommitsEach {
        @Override
        void book(String name) {
            TransactionTemplate lookUp = new TransactionTemplate(template.getTransactionManager());
            lookUp.setReadOnly(true);
            lookUp.executeWithoutResult(status -> jdbc.execute("SELECT 1"));
            letAnotherRequestRollBack();
            super.book(name);
        }
    }

    static class CommitsItsOwnBesideAnotherThread extends JoinsAnotherThread {
        @Override
        @Transactional(noRollbackFor = BatchFailureException.class)
        void on(List<String> names) {
            super.on(names);
        }
    }

    static class HasASavepointForEach extends CommitsEach {
        @Override
        @Transactional(noRollbackFor = BatchFailureException.class)
        void on(List<String> names) {
            super.on(names);
        }

        @Override
        void book(String name) {
            TransactionTemplate nested = new TransactionTemplate(template.getTransactionManager());
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            nested.executeWithoutResult(status -> writeUnlessBad(name));
        }
    }

    static class CommitsEachAndStops extends CommitsEach {
        @Override
        void on(List<String> names) {
            for (String name : names) {
                try {
                    book(name);
                } catch (RuntimeException e) {
                    throw new BatchStoppedException(names.indexOf(name), e).othersCommitted();
                }
            }
        }
    }

    static class SendsMailsAndSaysSo extends CommitsEach {
        @Override
        void book(String name) {
            calls.arguments().add(name);
            letAnotherRequestRollBack();
            if (name.equals("bad")) {
                throw new IllegalStateException(name);
            }
        }
    }

    static class SendsMails extends SendsMailsAndSaysSo {
        @Override
        BatchFailureException failure(Map<Integer, Exception> failures) {
            return new BatchFailureException(failures);
        }
    }

    @Test
    void shouldRepeatAfterTheRollbackOfAnotherRequestAndWarnOnce() throws Exception {
        publish("a", "b", "bad", "c", "d", "bad", "e", "f");

        run(SendsMails.class);

        assertThat(log.lines())
                .filteredOn(line -> line.contains("othersCommitted()"))
                .hasSize(1);
        assertThat(calls()).containsExactly("a", "b", "bad", "c", "a", "b", "c", "d", "bad", "e", "f", "d", "e", "f");
    }

    @Test
    void shouldIgnoreTheRollbackOfAnotherRequestIfTheOthersAreCommitted() throws Exception {
        publish("a", "b", "bad", "c");

        run(SendsMailsAndSaysSo.class);

        assertThat(calls()).containsExactly("a", "b", "bad", "c");
    }

    @ParameterizedTest
    @ValueSource(classes = {CommitsEach.class, CommitsEachAndStops.class, CommitsEachBesideOtherWork.class})
    void shouldRepeatNothingOfALoopWithSeveralFailures(Class<?> listener) throws Exception {
        String[] names = {"bad", "a", "far too long", "b", "c", "d", "far too long", "bad"};
        publish(names);

        run(listener);

        assertThat(calls()).isEqualTo(List.of(names));
        assertThat(effects()).containsExactly("a", "b", "c", "d");
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Names.class,
                NamesInTemplate.class,
                NamesAfterTemplate.class,
                NamesOnAnotherThread.class,
                CommitsBefore.class,
                CommitsAfter.class,
                CommitsBeforeAndNamesNothing.class,
                JoinsAnotherThread.class,
                JoinsAnotherThreadBesideOtherRequests.class,
                RollsBackToASavepoint.class,
                CommitsInSpiteOfNames.class,
                CommitsInSpiteOfNamesWithInbox.class,
                HasNoTransaction.class,
                CommitsEach.class,
                CommitsEachOnAnotherThread.class,
                CommitsItsOwnBesideAnotherThread.class,
                HasASavepointForEach.class,
                CommitsEachAndStops.class,
                StopsAtTheFirstFailure.class,
                ClaimsWhatItsOwnTransactionUndoes.class,
                FailsAtCommit.class,
                FailsAtCommitOfTemplate.class,
                FailsAtCommitOfInbox.class,
                AcknowledgesAndRollsBack.class
            })
    void shouldCommitTheOtherMessagesOnceAndInOrder(Class<?> listener) throws Exception {
        publish("a", "b", "bad", "c");

        run(listener);

        assertThat(effects()).containsExactly("a", "b", "c");
        awaitDeadLetters("bad");
    }

    static class Many extends Writer {
        @Transactional
        @JetStreamListener(
                stream = "IN",
                consumer = "c",
                deadLetter = "dead.c",
                maxAttempts = "1",
                batch = true,
                batchWait = "1h",
                batchSize = "32")
        void on(List<String> names) {
            writeAll(names);
            if (names.contains("down")) {
                throw new DataAccessResourceFailureException("down");
            }
            if (names.contains("bad")) {
                throw new IllegalStateException("bad");
            }
        }
    }

    private void publishCopies(int count, String payload) throws Exception {
        for (int i = 0; i < count; i++) {
            publish(payload);
        }
    }

    @Test
    void shouldNotDivideABatchWhileTheDatabaseIsDown() throws Exception {
        publishCopies(32, "down");

        run(Many.class);

        assertThat(calls()).hasSize(1);
    }

    @Test
    void shouldStopDividingIfNothingSucceeds() throws Exception {
        publishCopies(32, "bad");

        run(Many.class);

        assertThat(calls()).hasSize(13);
    }

    @Test
    void shouldFindTheGoodMessagesBehindManyBadOnes() throws Exception {
        publishCopies(9, "bad");
        publishCopies(22, "good");
        publish("much too long for the column");

        run(Many.class);

        assertThat(effects()).hasSize(22).containsOnly("good");
    }
}
