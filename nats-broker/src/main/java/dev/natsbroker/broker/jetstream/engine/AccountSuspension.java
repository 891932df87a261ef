package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Stops the streams of an account that loses JetStream, and starts them when it regains JetStream. They keep their messages and consumers
 * meanwhile, including memory streams. Only for standalone servers: in a cluster the reconciler starts and stops streams. Used on the control
 * lane.
 */
final class AccountSuspension {
    private final LaneStores stores;
    private final Lane control;
    private final ServerLog log;

    AccountSuspension(LaneStores stores, Lane control, ServerLog log) {
        this.stores = stores;
        this.control = control;
        this.log = log;
    }

    /** Completes when the streams have stopped, including those still being created. */
    CompletableFuture<Void> stop(JetStreamAccount account) {
        return account.settled()
                .thenCompose(settled -> CompletableFuture.allOf(account.snapshot().stream()
                        .map(entry -> logFailure(StreamReplica.ofStopped(stores, entry), "stop", account, entry.name()))
                        .toArray(CompletableFuture[]::new)));
    }

    /** Completes when the suspended streams of the account with this name are in its registry and accept messages. */
    CompletableFuture<Void> resume(JetStreamAccount account) {
        List<StreamReplica> copies = stores.stopped().stream()
                .filter(copy -> copy.account().equals(account.name()))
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
