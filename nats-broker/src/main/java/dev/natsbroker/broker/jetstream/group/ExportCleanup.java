package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;

/** Removes a group's exports that will never be imported. Owned by the group's lane. */
final class ExportCleanup {
    private final ReplicaContext context;
    private final Executor lane;
    private final StoreImports imports;
    private final GroupHost host;
    private final LongPredicate isPresent;
    private final LongPredicate isBeingWritten;

    /** Removed at the next review: the log may still import a store that it is about to drop. */
    private Set<Long> obsolete = Set.of();

    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    /**
     * @param isPresent whether the group has the store with a number
     * @param isBeingWritten whether its export is being written; none begins once the store is present
     */
    ExportCleanup(
            ReplicaContext context,
            Executor lane,
            StoreImports imports,
            GroupHost host,
            LongPredicate isPresent,
            LongPredicate isBeingWritten) {
        this.context = context;
        this.lane = lane;
        this.imports = imports;
        this.host = host;
        this.isPresent = isPresent;
        this.isBeingWritten = isBeingWritten;
    }

    /** Called every few seconds; failed removals are retried then. */
    void review() {
        if (running.isDone()) {
            running = context.read(lane, imports::numbers)
                    .thenCompose(this::discardNeedless)
                    .exceptionally(failure -> null);
        }
    }

    private CompletableFuture<Void> discardNeedless(Set<Long> numbers) {
        Set<Long> before = obsolete;
        obsolete = numbers.stream().filter(host::isObsolete).collect(Collectors.toSet());
        List<Long> needless = numbers.stream()
                .filter(number -> before.contains(number) || isPresent.test(number))
                .filter(number -> !isBeingWritten.test(number))
                .toList();
        return needless.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : context.write(lane, () -> {
                    for (long number : needless) {
                        imports.discard(number);
                    }
                });
    }

    /** Completes when nothing is being removed. */
    CompletableFuture<Void> running() {
        return running;
    }
}
