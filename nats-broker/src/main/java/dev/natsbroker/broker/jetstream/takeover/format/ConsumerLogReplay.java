package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumerState.Unacknowledged;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Applies the Raft log of a replicated consumer to its {@code o.dat}, which may lack the last deliveries and acks even after a clean stop. Used once. */
final class ConsumerLogReplay implements ForeignRaftLog.StateMachine {
    private static final int DELIVERED = 7;
    private static final int ACKNOWLEDGED = 8;
    private static final int RESET = 18;

    private final ForeignFolder group;
    private final ConsumerConfig config;
    private final NavigableMap<Long, Unacknowledged> pending = new TreeMap<>();
    private final Map<Long, Long> redelivered = new TreeMap<>();
    private ForeignConsumerState start = ForeignConsumerState.NONE;
    private long deliveredConsumer;
    private long deliveredStream;
    private boolean hasSettled;

    ConsumerLogReplay(ForeignFolder group, ConsumerConfig config) {
        this.group = group;
        this.config = config;
    }

    /** Returns null if neither the file nor the log has a state. */
    @Nullable
    ForeignConsumerState run(@Nullable ForeignConsumerState stored) throws IOException {
        startWith(Objects.requireNonNullElse(stored, ForeignConsumerState.NONE));
        new ForeignRaftLog(group).replay(this);
        if (deliveredStream < 0) {
            return null;
        }
        Unacknowledged first = pending.isEmpty()
                ? new Unacknowledged(deliveredStream + 1, deliveredConsumer + 1, 0)
                : pending.firstEntry().getValue();
        long floorConsumer = Math.max(start.floorConsumer(), hasSettled ? first.consumerSequence() - 1 : 0);
        long floorStream = floorConsumer > start.floorConsumer() ? first.sequence() - 1 : start.floorStream();
        return new ForeignConsumerState(
                floorConsumer,
                floorStream,
                deliveredConsumer,
                deliveredStream,
                List.copyOf(pending.values()),
                redelivered);
    }

    private void startWith(ForeignConsumerState state) {
        start = state;
        deliveredConsumer = state.deliveredConsumer();
        deliveredStream = state.deliveredStream();
        pending.clear();
        state.pending().forEach(message -> pending.put(message.sequence(), message));
        redelivered.clear();
        redelivered.putAll(state.redelivered());
    }

    @Override
    public void restore(byte[] snapshot) throws IOException {
        ForeignConsumerState state = ForeignConsumerState.read(new FieldReader(group.path(), snapshot));
        if (ForeignConsumerState.PROGRESS.compare(state, start) > 0) {
            startWith(state);
        }
    }

    @Override
    public void apply(int operation, FieldReader arguments) throws IOException {
        switch (operation) {
            case DELIVERED ->
                deliver(arguments.count(), arguments.count(), arguments.count(), arguments.signedVarint());
            case ACKNOWLEDGED -> {
                arguments.skipVarints(1);
                acknowledge(arguments.count());
            }
            case RESET -> startWith(ForeignConsumerState.startingAt(arguments.fixed(Long.BYTES)));
            default -> {} // pull requests, and messages that the filter skips again
        }
    }

    private void deliver(long consumerSequence, long sequence, long deliveries, long timeNanos) {
        Unacknowledged earlier = pending.get(sequence);
        if (config.ackPolicy() == AckPolicy.NONE) {
            hasSettled = true;
        } else if (sequence > deliveredStream) {
            pending.put(sequence, new Unacknowledged(sequence, consumerSequence, timeNanos));
        } else if (earlier != null) {
            pending.put(sequence, new Unacknowledged(sequence, earlier.consumerSequence(), timeNanos));
            if (deliveries > 1) {
                redelivered.merge(sequence, deliveries - 1, Math::max);
            }
        }
        deliveredConsumer = Math.max(deliveredConsumer, consumerSequence);
        deliveredStream = Math.max(deliveredStream, sequence);
    }

    private void acknowledge(long sequence) {
        long from = config.ackPolicy() == AckPolicy.EXPLICIT ? sequence : 0;
        Set<Long> settled = pending.subMap(from, true, sequence, true).keySet();
        hasSettled |= !settled.isEmpty();
        settled.forEach(redelivered::remove);
        settled.clear();
    }
}
