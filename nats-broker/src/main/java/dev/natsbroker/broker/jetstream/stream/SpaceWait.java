package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.stream.check.QueueSpace;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamListeners;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.Timers;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the publishes to a full stream of MQTT messages, in their order, until its sessions have made space. A session can acknowledge or drop only
 * what is durable, so a burst outruns it, and a refusal would disconnect the publisher. Owned by the lane.
 */
final class SpaceWait {
    /** How long they wait without any progress; below the default of {@code js_api_timeout}, so that a publisher learns the reason. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private enum State {
        /** Nothing waits. */
        OPEN,
        /** Each publish joins those that wait. */
        WAITING,
        /** No space is to be expected, so nothing waits until a message has fitted again. */
        REFUSING
    }

    private final StreamContext context;
    private final QueueSpace space;
    private final StreamListeners listeners;
    private final StreamCommit commit;
    private final Consumer<Message> store;
    private final HeapBudget.Share heap;
    private final Queue<HeldPublish> waiting = new ArrayDeque<>(0);
    private State state = State.OPEN;
    private Timers.@Nullable Timer patience;
    private boolean isScheduled;

    /** @param store stores or refuses a publish that has waited */
    SpaceWait(
            StreamContext context,
            QueueSpace space,
            StreamListeners listeners,
            StreamCommit commit,
            Consumer<Message> store) {
        this.context = context;
        this.space = space;
        this.listeners = listeners;
        this.commit = commit;
        this.store = store;
        this.heap = context.host().heap().newShare();
    }

    /** Returns whether it has taken the publish. */
    boolean holds(Message message) {
        if (state != State.WAITING && (space.isUnused() || !context.isActive() || !beginsToWait(message))) {
            return false;
        }
        HeldPublish held = HeldPublish.of(message);
        waiting.add(held);
        heap.add(held.memoryBytes());
        if (!heap.admits(0)) {
            giveUp();
        }
        return true;
    }

    private boolean beginsToWait(Message message) {
        QueueSpace.Unit unit = fullUnit(message);
        if (state == State.REFUSING) {
            state = unit == null && isNeeded(message) ? State.OPEN : State.REFUSING;
        } else if (unit != null && space.isFilledBySessions(unit)) {
            state = State.WAITING;
            renewPatience();
            retrySoon();
        } else if (unit != null) {
            state = State.REFUSING;
        }
        return state == State.WAITING;
    }

    private QueueSpace.@Nullable Unit fullUnit(Message message) {
        int headers = message.headersLength();
        QueueSpace.Unit unit = space.fullUnit(
                context.store().sizeOf(message.subjectLength(), headers, message.bodyLength() - headers));
        return unit != null && isNeeded(message) ? unit : null;
    }

    private boolean isNeeded(Message message) {
        return listeners.isInterestedIn(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
    }

    /** There may be space now, or something to drop. */
    void retrySoon() {
        if (state == State.WAITING && !isScheduled) {
            isScheduled = true;
            context.services().lane().executeNext(this::retry);
        }
    }

    private void retry() {
        isScheduled = false;
        if (state != State.WAITING) {
            return;
        }
        int before = waiting.size();
        QueueSpace.Unit unit = storeWhatFits();
        if (unit == null) {
            end(State.OPEN, store);
            return;
        }
        if (waiting.size() < before) {
            renewPatience();
        }
        if (commit.committed() < context.store().lastSequence()) {
            commit.whenDurable(this::retrySoon);
        } else if (space.cutLongest(unit, unit == QueueSpace.Unit.BYTES ? heap.held() : waiting.size())
                == QueueSpace.Cut.BUSY) {
            retrySoon();
        }
    }

    /** Returns the unit of the limit at which the next one waits; null if none is left. */
    private QueueSpace.@Nullable Unit storeWhatFits() {
        while (!waiting.isEmpty()) {
            QueueSpace.Unit unit = fullUnit(waiting.element().view());
            if (unit != null) {
                return unit;
            }
            store.accept(takeFirst());
        }
        return null;
    }

    private Message takeFirst() {
        HeldPublish first = waiting.remove();
        heap.add(-first.memoryBytes());
        return first.view();
    }

    private void renewPatience() {
        Timers timers = context.services().lane().timers();
        timers.cancel(patience);
        patience = timers.after(PATIENCE_NANOS, this::giveUp);
    }

    private void giveUp() {
        end(State.REFUSING, store);
    }

    /** The stream has stopped; {@code receiver} gets those that wait. */
    void stop(Consumer<Message> receiver) {
        end(State.OPEN, receiver);
    }

    private void end(State next, Consumer<Message> receiver) {
        state = next;
        context.services().lane().timers().cancel(patience);
        patience = null;
        while (!waiting.isEmpty()) {
            receiver.accept(takeFirst());
        }
    }
}
