package dev.natsbroker.spring.listener.jetstream.call;

import java.util.List;

/** Says that a batch was not handled because its inbox has recorded some of its messages before. Those have succeeded. */
public final class RepeatedMessagesException extends Exception {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings("serial") // an immutable copy
    private final List<Integer> indexes;

    public RepeatedMessagesException(List<Integer> indexes) {
        super(indexes.size() + " messages of a batch are repeats", null, false, false);
        this.indexes = List.copyOf(indexes);
    }

    public List<Integer> indexes() {
        return indexes;
    }
}
