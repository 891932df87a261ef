package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** What is known of one consumer, as {@link StreamModel} is of a stream. */
final class ConsumerModel {
    static final Duration ACK_WAIT = Duration.ofSeconds(30);

    final String name;
    final DeliveryCheck deliveries;
    final List<ConsumerView> history = new ArrayList<>();
    final List<String> unacknowledged = new ArrayList<>();
    StreamModel.Phase phase = StreamModel.Phase.CREATING;
    int safe;
    boolean isOld;

    /** The consumer sequence of the last delivery that the client has heard in this life. */
    private long heard;

    /** The stream sequence of the last first delivery; 0 if the client may have missed a later one. */
    private long reached;

    /** The messages that the client has acknowledged or terminated, whether or not that has arrived. */
    private final NavigableSet<Long> acknowledged = new TreeSet<>();

    /** When the server made each delivery, which the client hears only after a commit. */
    private final Map<Delivery, DeliveryCheck.Moment> made = new HashMap<>();

    /** Whether it may have pushed before the first view in its history, which a crash can undo. */
    private boolean hasUnseenStart;

    private boolean hasHadMaxDeliver;
    private int interruptions;

    private record Delivery(long sequence, long count) {}

    ConsumerModel(String name, LongSupplier nanoTime) {
        this.name = name;
        this.deliveries = new DeliveryCheck(ACK_WAIT, nanoTime, () -> interruptions);
    }

    int now() {
        return Math.max(0, history.size() - 1);
    }

    void safe(int index) {
        safe = Math.max(safe, index);
    }

    ConsumerView last() {
        return history.get(now());
    }

    void look(ConsumerEntry consumer) {
        ConsumerView view = ConsumerView.of(consumer);
        if (history.isEmpty() || !view.equals(history.get(history.size() - 1))) {
            history.add(view);
            hasHadMaxDeliver |= view.config().maxDeliver() > 0;
            view.pending()
                    .forEach((sequence, count) ->
                            made.computeIfAbsent(new Delivery(sequence, count), any -> deliveries.now()));
        }
    }

    /** What is in flight may come again at once: the consumer was recovered, or pushes to another subject. */
    void interrupt() {
        interruptions++;
    }

    void acknowledges(long sequence) {
        acknowledged.add(sequence);
    }

    boolean wasAcknowledged(long sequence) {
        return !history.isEmpty() && last().config().ackPolicy() == AckPolicy.EXPLICIT
                ? acknowledged.contains(sequence)
                : acknowledged.ceiling(sequence) != null;
    }

    /** Whether an interest stream has to keep this message for it. */
    boolean needs(long sequence, MessageView message) {
        if (phase != StreamModel.Phase.THERE || history.isEmpty() || !reads(message)) {
            return false;
        }
        boolean mayBeGivenUp = hasHadMaxDeliver && sequence <= last().deliveredStream();
        return last().config().ackPolicy() != AckPolicy.NONE && !mayBeGivenUp && !wasAcknowledged(sequence);
    }

    private boolean reads(MessageView message) {
        return message.subject().startsWith(last().config().filterSubject());
    }

    /** The messages up to a sequence that it has not delivered, or whose acks it awaits. */
    List<Long> owed(StreamSnapshot stream, long upTo) {
        return stream.messages().headMap(upTo, true).entrySet().stream()
                .filter(each -> phase == StreamModel.Phase.THERE && reads(each.getValue()))
                .map(Map.Entry::getKey)
                .filter(sequence ->
                        sequence > last().deliveredStream() || last().pending().getOrDefault(sequence, -1) >= 0)
                .toList();
    }

    /** Fails if a delivery repeats a message without a cause, or passes one that the stream has. */
    void delivered(long count, long sequence, long consumerSequence, StreamSnapshot stream) {
        deliveries.delivered(sequence, made.getOrDefault(new Delivery(sequence, count), deliveries.now()), repeat -> {
            throw new AssertionError(stream.config().name() + " > " + name + ": " + repeat);
        });
        reached = consumerSequence == heard + 1 ? reached : 0;
        heard = consumerSequence;
        if (count == 1) {
            for (long passed = reached + 1; reached > 0 && passed < sequence; passed++) {
                String text = stream.text(passed);
                if (text != null && text.startsWith(last().config().filterSubject())) {
                    throw new AssertionError("Consumer " + name + " has passed message " + passed + ": " + text);
                }
            }
            reached = sequence;
        }
    }

    /** What the recovery has left is where the next life begins. */
    void begin(ConsumerEntry consumer, boolean isReopened) {
        hasUnseenStart = isReopened && consumer.config().isPush();
        history.clear();
        made.clear();
        look(consumer);
        interrupt();
        safe = 0;
        isOld = true;
        phase = StreamModel.Phase.THERE;
        unacknowledged.clear();
        reached = 0;
    }

    /** The device was lazy: there may be an older one of that name, or none. */
    void mayForget() {
        deliveries.forget();
        safe = 0;
        if (!isOld) {
            history.clear();
            phase = phase == StreamModel.Phase.THERE ? StreamModel.Phase.CREATING : phase;
        }
        phase = phase == StreamModel.Phase.GONE ? StreamModel.Phase.DELETING : phase;
    }

    /** Fails if the consumer that was found, maybe null, is none that a crash may leave in the stream {@code found}. */
    void checkRecovered(String id, @Nullable ConsumerEntry consumer, StreamSnapshot found) {
        if (consumer == null && phase == StreamModel.Phase.THERE) {
            throw new AssertionError("Consumer " + id + " is lost");
        } else if (consumer != null && phase == StreamModel.Phase.GONE) {
            throw new AssertionError("Consumer " + id + " is back");
        } else if (consumer == null || history.isEmpty() || (hasUnseenStart && safe == 0)) {
            return;
        }
        ConsumerView view = ConsumerView.of(consumer);
        StringBuilder problems = new StringBuilder();
        for (int i = safe; i < history.size(); i++) {
            String problem = history.get(i)
                    .problemOf(
                            view,
                            history.get(Math.max(0, i - 1)).config(),
                            found.first(),
                            sequence -> found.messages().containsKey(sequence));
            if (problem == null) {
                return;
            }
            problems.append('\n')
                    .append(i)
                    .append(": ")
                    .append(problem)
                    .append(" in ")
                    .append(history.get(i));
        }
        throw new AssertionError("Consumer " + id + " is " + view + problems + "\nin " + found);
    }

    /** A push consumer that is opened while its client is there delivers before anybody looks. */
    void mayHavePushed() {
        if (history.stream().anyMatch(view -> view.config().isPush())) {
            history.clear();
        }
    }
}
