package dev.natsbroker.broker.operation;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Work that outlives a request, as a state machine. Events move it on; see {@link SteppedOperation} for one that moves by itself. Owned by the
 * thread of its {@link Operations}.
 *
 * @param <S> its states
 */
public abstract class Operation<S extends Enum<S> & OperationState<S>> {
    final Operations operations;
    private final LongSupplier nanoTime;
    private final String kind;
    private final String account;
    private final String stream;
    private final long begunAt;
    private final Set<S> visited;
    private S state;
    private long enteredAt;
    private long progressedAt;
    private String lastError = "";

    /** The names are those of its {@link OperationStatus}. */
    protected Operation(
            Operations operations, LongSupplier nanoTime, String kind, String account, String stream, S first) {
        this.operations = operations;
        this.nanoTime = nanoTime;
        this.kind = kind;
        this.account = account;
        this.stream = stream;
        this.state = first;
        this.visited = EnumSet.noneOf(first.getDeclaringClass());
        this.begunAt = nanoTime.getAsLong();
    }

    /** What a state waits for, for the operator. */
    protected abstract String awaited(S present);

    /** Runs once, when a final state is reached. */
    protected void cleanUp() {}

    /** Whether the log has to tell if it makes no progress now, because nothing else would. */
    protected boolean isWatched() {
        return false;
    }

    /** The time since clients or the operator have requested it. */
    protected Duration age() {
        return since(begunAt);
    }

    /** Lists it, and enters its first state. */
    public final void start() {
        operations.add(this);
        enter(state);
    }

    /** Takes it off the list without ending it: whoever continues it will start from what is stored. */
    public final void suspend() {
        operations.remove(this);
    }

    /** Makes a transition that the table has. */
    public final void moveTo(S successor) {
        enter(state.to(successor));
    }

    void enter(S next) {
        state = next;
        enteredAt = nanoTime.getAsLong();
        if (visited.add(next)) {
            progressedAt = enteredAt;
        }
        if (hasEnded()) {
            operations.remove(this);
            cleanUp();
        }
    }

    public final S state() {
        return state;
    }

    public final boolean hasEnded() {
        return state.isFinal();
    }

    /** Reports progress within a state. */
    protected final void progressed() {
        progressedAt = nanoTime.getAsLong();
        lastError = "";
    }

    /** Shows a failure in its status. */
    protected final void noteError(Throwable cause) {
        lastError = String.valueOf(cause.getMessage());
    }

    /** The time since it has reached a new state or has reported progress. */
    final Duration stalled() {
        return since(progressedAt);
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(nanoTime.getAsLong() - nanos);
    }

    final OperationStatus status() {
        String name = state.name().toLowerCase(Locale.ROOT);
        return new OperationStatus(
                kind, account, stream, name, age().toNanos(), since(enteredAt).toNanos(), awaited(state), lastError);
    }
}
