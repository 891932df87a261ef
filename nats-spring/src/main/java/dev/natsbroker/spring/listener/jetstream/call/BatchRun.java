package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.ListenerTimeoutException;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.ErrorAction;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import dev.natsbroker.spring.listener.jetstream.answer.Batch;
import dev.natsbroker.spring.listener.method.TerminalFailures;
import dev.natsbroker.spring.transaction.AbortedTransactions;
import dev.natsbroker.spring.transaction.DatabaseFailures;
import dev.natsbroker.spring.transaction.TransactionWatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.slf4j.Logger;

/**
 * Calls a handler until each message of one batch has succeeded or failed. Without a rollback that is one call. After a rollback the handler
 * gets the messages again that it has not named as failed; if it has named none, it gets each half, down to the single messages that fail.
 * It also gets the halves of a batch with a message that is kept after its attempts, or the others would fail with that one for ever.
 *
 * <p>Owned by the worker's thread.
 */
final class BatchRun {
    private static final Logger log = OneLineLogger.of(BatchRun.class);

    /** If this many messages fail alone before anything succeeds, the cause is probably not in the messages. */
    private static final int SUSPICIOUS_FAILURES = 4;

    private static final List<Class<? extends Throwable>> UNRELATED_TO_MESSAGES = List.of(
            RetryLaterException.class,
            ListenerTimeoutException.class,
            InterruptedException.class,
            VirtualMachineError.class);

    private final Link next;
    private final Batch batch;
    private final AtomicBoolean hasWarnedOfRollback;
    private final AbortedTransactions aborted;
    private final Outcomes outcomes;

    /** The parts that are still to be handled, as indexes, in the order of the stream. */
    private final Deque<List<Integer>> parts = new ArrayDeque<>();

    /** Failed parts that are divided only if another part succeeds. */
    private final List<List<Integer>> undivided = new ArrayList<>();

    private final Map<Integer, Throwable> failures = new TreeMap<>();
    private int failedAlone;
    private boolean hasSucceeded;

    BatchRun(
            Link next, Batch batch, AtomicBoolean hasWarnedOfRollback, AbortedTransactions aborted, Outcomes outcomes) {
        this.next = next;
        this.batch = batch;
        this.hasWarnedOfRollback = hasWarnedOfRollback;
        this.aborted = aborted;
        this.outcomes = outcomes;
    }

    /** @throws BatchFailureException with the messages that have failed, unless one exception has failed them all */
    void run() throws Exception {
        Integer[] all = new Integer[batch.all().size()];
        Arrays.setAll(all, index -> index);
        call(Arrays.asList(all), batch);
        while (!parts.isEmpty()) {
            List<Integer> unsettled = parts.removeFirst().stream()
                    .filter(index -> !batch.all().get(index).isSettled())
                    .toList();
            if (!unsettled.isEmpty()) {
                call(unsettled, batch.some(unsettled));
            }
        }
        if (failures.size() == batch.all().size()
                && Set.copyOf(failures.values()).size() == 1
                && failures.get(0) instanceof Exception common
                && !(common instanceof BatchFailureException)) {
            throw common;
        }
        if (!failures.isEmpty()) {
            throw new BatchFailureException(failures);
        }
    }

    private void call(List<Integer> part, Batch some) {
        TransactionWatch transactions = TransactionWatch.open();
        aborted.beginCall();
        try (transactions) {
            next.call(some);
            succeeded();
        } catch (RepeatedMessagesException e) {
            repeatWithout(part, 0, e.indexes());
        } catch (BatchFailureException e) {
            failedInPart(part, e, countHandled(e, some, transactions));
        } catch (Throwable e) { // including errors: the parts that have committed must be acknowledged
            if (e instanceof Exception && aborted.deservesRepeat(e)) {
                parts.addFirst(part);
            } else {
                failedAsWhole(part, e, transactions.hasRolledBack() || hasKeptMessage(some));
            }
        }
        if (some.first().isInterrupted()) {
            failRest(new InterruptedException("The listener is stopping"));
        }
        holdBackRest(part);
    }

    /** During an outage no message may overtake the one that has met it. */
    private void holdBackRest(List<Integer> called) {
        if (parts.stream().allMatch(List::isEmpty) || undivided.contains(called)) {
            return;
        }
        for (int index : called) {
            Throwable failure = failures.get(index);
            if (failure != null && outcomes.holdsBack(batch, batch.all().get(index), failure)) {
                parts.forEach(part -> part.forEach(rest -> batch.all().get(rest).action = new ErrorAction.Pause()));
                failRest(failure);
                return;
            }
        }
    }

    private static boolean hasKeptMessage(Batch some) {
        return some.all().stream().anyMatch(delivery -> delivery.answers().wasKept(delivery));
    }

    private int countHandled(BatchFailureException failure, Batch some, TransactionWatch transactions) {
        int handled = failure.countHandled(some.all().size());
        if (handled <= failure.getFailures().size() || failure.isUndone(transactions)) {
            return 0;
        }
        if (!failure.isInDoubt(transactions)) {
            return handled;
        }
        if (!hasWarnedOfRollback.getAndSet(true)) {
            log.warn(
                    "The batch that begins with {} is repeated without its failed messages, because a transaction"
                            + " was rolled back during the call. If the other messages are committed or need no"
                            + " transaction, throw new {}(...).othersCommitted(). If they share one"
                            + " transaction, throw the exception inside it",
                    some.first(),
                    failure.getClass().getSimpleName());
        }
        return 0;
    }

    private void succeeded() {
        hasSucceeded = true;
        for (int i = undivided.size() - 1; i >= 0; i--) {
            undivided.get(i).forEach(failures::remove);
            divide(undivided.get(i));
        }
        undivided.clear();
    }

    private void failedInPart(List<Integer> part, BatchFailureException failure, int handled) {
        Map<Integer, Throwable> named = failure.getFailures();
        if (named.isEmpty() || named.keySet().stream().anyMatch(index -> index < 0 || index >= part.size())) {
            fail(
                    part,
                    new IllegalArgumentException(
                            "A batch of " + part.size() + " messages has no indexes " + named.keySet(), failure));
            return;
        }
        if (named.values().stream()
                .anyMatch(cause -> aborted.deservesRepeat(Objects.requireNonNullElse(cause, failure)))) {
            parts.addFirst(IntStream.range(0, part.size())
                    .filter(position -> position >= handled || named.containsKey(position))
                    .mapToObj(part::get)
                    .toList());
            return;
        }
        named.forEach((index, cause) -> failures.put(part.get(index), Objects.requireNonNullElse(cause, failure)));
        repeatWithout(part, handled, named.keySet());
    }

    private void repeatWithout(List<Integer> part, int from, Collection<Integer> positions) {
        parts.addFirst(IntStream.range(from, part.size())
                .filter(position -> !positions.contains(position))
                .mapToObj(part::get)
                .toList());
    }

    private void failedAsWhole(List<Integer> part, Throwable failure, boolean mayDivide) {
        if (TerminalFailures.contains(UNRELATED_TO_MESSAGES, failure)
                || DatabaseFailures.isOutage(failure)
                || outcomes.isNamedOutage(failure)) {
            fail(part, failure);
            failRest(failure);
        } else if (!mayDivide || part.size() == 1) {
            fail(part, failure);
            failedAlone++;
        } else if (hasSucceeded || failedAlone < SUSPICIOUS_FAILURES || DatabaseFailures.isBadData(failure)) {
            divide(part);
        } else {
            fail(part, failure);
            undivided.add(part);
        }
    }

    private void divide(List<Integer> part) {
        int half = part.size() / 2;
        parts.addFirst(part.subList(half, part.size()));
        parts.addFirst(part.subList(0, half));
    }

    private void fail(List<Integer> part, Throwable failure) {
        part.forEach(index -> failures.put(index, failure));
    }

    private void failRest(Throwable failure) {
        parts.forEach(part -> fail(part, failure));
        parts.clear();
    }
}
