package dev.natsbroker.broker.cluster;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** Matches the PONGs of another server with their PINGs, which it answers in order. Owned by the connection's event loop. */
final class RoundTrips {
    private record Waiter(long ping, CompletableFuture<Void> answered) {}

    private final Queue<Waiter> waiters = new ArrayDeque<>(0);
    private long pings;
    private long pongs;

    void pinged() {
        pings++;
    }

    /** Has {@code answered} completed by the PONG to the next PING. */
    void awaitNext(CompletableFuture<Void> answered) {
        waiters.add(new Waiter(pings + 1, answered));
    }

    void ponged() {
        pongs = Math.min(pings, pongs + 1);
        releaseUpTo(pongs);
    }

    void closed() {
        releaseUpTo(Long.MAX_VALUE);
    }

    private void releaseUpTo(long ping) {
        while (!waiters.isEmpty() && waiters.element().ping <= ping) {
            waiters.remove().answered.complete(null);
        }
    }
}
