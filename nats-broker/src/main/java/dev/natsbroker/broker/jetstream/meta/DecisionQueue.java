package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.runtime.FairQueue;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Runs the decisions of the meta leader one at a time. Those that concern a single account take turns with other accounts; any other keeps its place
 * among all. Owned by the control lane.
 */
final class DecisionQueue {
    private record Waiting(CompletableFuture<Boolean> turn, CompletableFuture<Long> decided) {
        CompletableFuture<Long> begin() {
            turn.complete(true);
            return decided;
        }
    }

    private final Executor control;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** What has been added since the last decision that keeps its place. */
    private FairQueue<Waiting> ofAccounts = new FairQueue<>();

    DecisionQueue(Executor control) {
        this.control = control;
    }

    CompletableFuture<Long> add(Supplier<CompletableFuture<Long>> decision) {
        ofAccounts = new FairQueue<>();
        return append(decision);
    }

    CompletableFuture<Long> add(String account, Supplier<CompletableFuture<Long>> decision) {
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        Waiting waiting = new Waiting(turn, turn.thenCompose(begun -> decision.get()));
        FairQueue<Waiting> queue = ofAccounts;
        queue.add(List.of(account), waiting);
        append(() -> Objects.requireNonNull(queue.poll()).begin());
        return waiting.decided();
    }

    /** Ends when all decisions that were added so far have; later ones no longer pass them. */
    CompletableFuture<?> last() {
        ofAccounts = new FairQueue<>();
        return last;
    }

    private CompletableFuture<Long> append(Supplier<CompletableFuture<Long>> step) {
        CompletableFuture<Long> done = last.handle((result, failure) -> step).thenComposeAsync(Supplier::get, control);
        last = done;
        return done;
    }
}
