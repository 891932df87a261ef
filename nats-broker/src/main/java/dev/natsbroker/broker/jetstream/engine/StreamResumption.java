package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.FileStorage;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.engine.storage.StoppedConsumer;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Starts recovered streams with their consumers. Immutable. */
final class StreamResumption {
    /** A stream that was started, with its consumers. */
    record Resumed(Stream stream, List<ConsumerEntry> consumers) {}

    private final LaneStores stores;
    private final Lane control;
    private final ServerLog log;

    StreamResumption(LaneStores stores, Lane control, ServerLog log) {
        this.stores = stores;
        this.control = control;
        this.log = log;
    }

    /** Starts a stream on its lane. */
    CompletableFuture<Resumed> resume(JetStreamAccount account, JetStreamRecovery.Recovered recovered) {
        return recovered
                .lane()
                .lane()
                .ask(() -> start(account, recovered))
                .thenCompose(resumed -> resumed.stream().listening().thenApply(done -> resumed));
    }

    private Resumed start(JetStreamAccount account, JetStreamRecovery.Recovered recovered) {
        StreamDefinition definition = recovered.definition();
        LaneResources lane = recovered.lane();
        FileStorage storage = new FileStorage(lane, lane.local(), recovered.store());
        Stream stream = stores.place(storage, account, definition, LaneStores.NO_CLUSTER);
        List<ConsumerEntry> consumers = new ArrayList<>();
        for (StoppedConsumer each : storage.consumers()) {
            ConsumerDefinition consumer = each.definition();
            consumers.add(account.context()
                    .consumers()
                    .resume(
                            stream,
                            consumer,
                            each.state(),
                            each.store(),
                            () -> idle(account, stream, consumer.name())));
        }

        stream.start();
        log.info("  Restored " + stream.store().messages() + " messages for stream '" + account.name() + " > "
                + definition.config().name() + "'");
        return new Resumed(stream, consumers);
    }

    /** Deletes a recovered consumer that has been inactive for its inactive threshold. Called on the stream's lane. */
    private void idle(JetStreamAccount account, Stream stream, String name) {
        control.execute(() -> {
            StreamEntry entry = account.find(stream.config().name());
            if (entry != null) {
                entry.ask(consumers -> {
                    ConsumerEntry consumer = consumers.find(name);
                    if (consumer != null) {
                        consumers.delete(consumer);
                    }
                    return true;
                });
            }
        });
    }
}
