package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.JetStreamRecovery.Recovered;
import dev.natsbroker.broker.jetstream.engine.storage.FileStorage;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.engine.storage.StoppedConsumer;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Starts the stored streams of an account when it gets JetStream, and stops them when it loses JetStream. Stopped streams keep their messages and
 * consumers, including memory streams. Only for standalone servers: in a cluster the reconciler starts and stops streams. Used on the control
 * lane, except where noted.
 */
final class StreamActivation {
    private record Resumed(Stream stream, List<ConsumerEntry> consumers) {}

    private final LaneStores stores;
    private final Lane control;
    private final ServerLog log;
    /** The recovered streams of accounts that have had no JetStream since the start. */
    private final Map<String, List<Recovered>> waiting = new ConcurrentHashMap<>();

    StreamActivation(JetStreamSetup setup, LaneStores stores) {
        this.stores = stores;
        this.control = setup.control();
        this.log = setup.log();
    }

    /** Keeps a recovered stream for its account. Also called by the thread that starts the server. */
    void add(Recovered stream) {
        waiting.computeIfAbsent(stream.definition().account(), name -> new ArrayList<>())
                .add(stream);
    }

    /** Removes and returns the recovered streams of an account. */
    List<Recovered> take(String account) {
        return Objects.requireNonNullElse(waiting.remove(account), List.of());
    }

    /** The accounts that have recovered streams. Thread-safe. */
    List<String> waitingAccounts() {
        return List.copyOf(waiting.keySet());
    }

    /** Completes when a recovered stream is in the account's registry and accepts messages. */
    CompletableFuture<Void> resume(JetStreamAccount account, Recovered recovered) {
        return recovered
                .lane()
                .lane()
                .ask(() -> start(account, recovered))
                .thenCompose(resumed -> resumed.stream.listening().thenApply(done -> resumed))
                .thenAcceptAsync(resumed -> account.adopt(resumed.stream, resumed.consumers), control);
    }

    private Resumed start(JetStreamAccount account, Recovered recovered) {
        StreamDefinition definition = recovered.definition();
        LaneResources lane = recovered.lane();
        FileStorage storage = new FileStorage(lane, lane.local(), recovered.store());
        Stream stream = stores.place(storage, account, definition, LaneStores.NO_CLUSTER);
        List<ConsumerEntry> consumers = new ArrayList<>();
        for (StoppedConsumer each : storage.consumers()) {
            String name = each.definition().name();
            consumers.add(account.context().consumers().resume(stream, each, () -> idle(account, stream, name)));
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

    /** Completes when the streams have stopped, including those still being created. */
    CompletableFuture<Void> stop(JetStreamAccount account) {
        return account.settled()
                .thenCompose(settled -> CompletableFuture.allOf(account.snapshot().stream()
                        .map(entry -> logFailure(StreamReplica.ofStopped(stores, entry), "stop", account, entry.name()))
                        .toArray(CompletableFuture[]::new)));
    }

    /** Completes when the stopped streams of the account with this name are in its registry and accept messages. */
    CompletableFuture<Void> restart(JetStreamAccount account) {
        List<StreamReplica> copies = stores.stopped().stream()
                .filter(copy -> copy.account().equals(account.name()))
                .sorted(Comparator.comparing(StreamReplica::name))
                .toList();
        return CompletableFuture.allOf(copies.stream()
                .map(copy -> logFailure(start(copy, account), "start", account, copy.name()))
                .toArray(CompletableFuture[]::new));
    }

    private static CompletableFuture<Void> start(StreamReplica copy, JetStreamAccount account) {
        return copy.storage()
                .lane()
                .lane()
                .submit(() ->
                        copy.start(account, LaneStores.NO_CLUSTER).stream().listening());
    }

    /** A failure of one stream must not stop a reload from reaching the others. Completes on the control lane, after the change of the registry. */
    private CompletableFuture<Boolean> logFailure(
            CompletableFuture<?> work, String verb, JetStreamAccount account, String stream) {
        return work.handleAsync(
                (done, failure) -> {
                    if (failure != null) {
                        log.error("JetStream: cannot " + verb + " stream '" + account.name() + " > " + stream
                                + "'; check the disk and restart the server: " + failure);
                    }
                    return failure == null;
                },
                control);
    }
}
