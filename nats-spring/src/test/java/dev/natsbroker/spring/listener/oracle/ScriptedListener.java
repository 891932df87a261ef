package dev.natsbroker.spring.listener.oracle;

import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.BatchStoppedException;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import io.nats.client.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The methods of a listener that does with each message what its script says. A payload is the sequence of its message. */
final class ScriptedListener {
    static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Duration NAK_DELAY = Duration.ofSeconds(7);

    final CountDownLatch awaitsStop = new CountDownLatch(1);

    private final Map<Integer, Queue<Step>> scripts = new ConcurrentHashMap<>();
    private final Set<Integer> called = ConcurrentHashMap.newKeySet();
    private final TransactionTemplate transactions;
    private final ManualScheduler time;
    private final Consumer<Boolean> publish;
    private final Consumer<String> calls;

    /** @param publish gets whether the publish is to succeed */
    ScriptedListener(
            PlatformTransactionManager manager,
            ManualScheduler time,
            Consumer<Boolean> publish,
            Consumer<String> calls) {
        this.transactions = new TransactionTemplate(manager);
        this.time = time;
        this.publish = publish;
        this.calls = calls;
    }

    void expect(int sequence, Collection<Step> steps) {
        scripts.put(sequence, new ArrayDeque<>(steps));
    }

    void single(Integer sequence, Message message, Ack ack) throws InterruptedException {
        calls.accept(sequence.toString());
        called.add(sequence);
        take(nextStep(sequence), message::nakWithDelay, ack);
    }

    void batch(List<Integer> sequences, Ack ack) throws InterruptedException {
        calls.accept(sequences.toString().replace(" ", ""));
        called.addAll(sequences);
        Map<Integer, Throwable> named = new HashMap<>();
        for (int i = 0; i < sequences.size(); i++) {
            Step step = nextStep(sequences.get(i));
            try {
                // A handle for one message would make the listener create its delivery.
                take(step, ack::nak, step == Step.RETURN ? ack : Ack.ofSome(ack, List.of(i)));
            } catch (IllegalStateException e) {
                switch (step) {
                    case NAME, ROLL_BACK_AND_NAME -> named.put(i, e);
                    case STOP_BATCH -> throw named.isEmpty() ? new BatchStoppedException(i, e) : e;
                    default -> throw e;
                }
            }
        }
        if (!named.isEmpty()) {
            throw new BatchFailureException(named);
        }
    }

    boolean wasCalledWith(int sequence) {
        return called.contains(sequence);
    }

    private Step nextStep(int sequence) {
        return Objects.requireNonNullElse(
                Objects.requireNonNull(scripts.get(sequence)).poll(), Step.RETURN);
    }

    private void take(Step step, Consumer<Duration> nakMessage, Ack ack) throws InterruptedException {
        switch (step) {
            case RETURN -> {}
            case THROW, NAME, STOP_BATCH -> throw new IllegalStateException("scripted");
            case THROW_ERROR -> throw new AssertionError("scripted");
            case THROW_TERMINAL -> throw new IllegalArgumentException("scripted");
            case THROW_DISCARDED -> throw new ArithmeticException("scripted");
            case THROW_UNHANDLED -> throw new UnsupportedOperationException("scripted");
            case RETRY_LATER -> throw new RetryLaterException("scripted", null);
            case ROLL_BACK, ROLL_BACK_AND_NAME ->
                transactions.executeWithoutResult(status -> {
                    throw new IllegalStateException("scripted");
                });
            case ACK_AND_ROLL_BACK ->
                transactions.executeWithoutResult(status -> {
                    ack.ack();
                    status.setRollbackOnly();
                });
            case ACK_AND_COMMIT -> transactions.executeWithoutResult(status -> ack.ack());
            case ACK_AND_THROW -> {
                ack.ack();
                throw new IllegalStateException("scripted");
            }
            case NAK -> ack.nak(NAK_DELAY);
            case TERM -> ack.term("scripted");
            case NAK_MESSAGE -> nakMessage.accept(NAK_DELAY);
            case PUBLISH -> publish.accept(true);
            case PUBLISH_IN_VAIN -> publish.accept(false);
            case TIME_OUT -> {
                time.advance(TIMEOUT);
                new CountDownLatch(1).await();
            }
            case INTERRUPT -> Thread.currentThread().interrupt();
            case OUTLAST_STOP -> {
                awaitsStop.countDown();
                new CountDownLatch(1).await();
            }
        }
    }
}
