package dev.natsbroker.broker.operation;

import java.util.Set;

/**
 * A state of an operation. The enum that implements it has all transitions in one table, {@link #successors}.
 *
 * @param <S> that enum
 */
public interface OperationState<S> {
    /** The states that may follow; none for a final one. */
    Set<S> successors();

    default boolean isFinal() {
        return successors().isEmpty();
    }

    /** Returns {@code successor}, or fails if the table lacks that transition. */
    default S to(S successor) {
        if (!successors().contains(successor)) {
            throw new IllegalStateException(getClass().getName() + " cannot go from " + this + " to " + successor);
        }
        return successor;
    }
}
