package dev.natsbroker.broker.jetstream.move;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A stopped stream's state besides its messages. Written and applied on the lanes of the stores.
 *
 * @param config its configuration, which may have changed since the move began: old limits would remove messages
 * @param note its note, with the state of its clock and its sources
 * @param consumers its consumers
 * @param producers its producers; empty if it has none
 */
public record LastPage(StreamConfig config, byte[] note, List<Kept> consumers, byte[] producers) {

    /**
     * A consumer.
     *
     * @param definition its definition
     * @param state its delivery and ack state
     */
    public record Kept(byte[] definition, byte[] state) {}

    /** The page of a stream. */
    public static LastPage read(StreamReplica copy) {
        return new LastPage(
                copy.definition().config(),
                copy.store().note(),
                copy.consumers().stream()
                        .map(kept -> new Kept(
                                kept.definition().toBytes(), kept.state().snapshot()))
                        .toList(),
                copy.store().producers().snapshot());
    }

    /** Replaces the copy's state with this page. */
    public void apply(StreamReplica copy) {
        Map<ConsumerDefinition, ConsumerState> states = new LinkedHashMap<>();
        for (Kept kept : consumers) {
            ConsumerState state = new ConsumerState();
            state.restore(kept.state);
            states.put(ConsumerDefinition.fromBytes(kept.definition), state);
        }
        copy.configure(config);
        copy.replaceConsumers(states);
        copy.store().producers().replace(producers);
        if (note.length > 0) {
            copy.store().note(note);
        }
    }
}
