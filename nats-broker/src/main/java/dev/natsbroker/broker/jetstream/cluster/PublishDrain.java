package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.LinkRoundTrips;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Waits for the publishes that the servers of this cluster have routed before they learned of a successor. Unlike a {@link RequestDrain}, it
 * follows them through the event loops and the routes of their accounts, so it holds however busy those are. Used on the control lane.
 */
record PublishDrain(ClusterContext cluster, Elections elections) {
    private static final Call<Boolean, Boolean> FLUSH = new Call<>("flush-routes", Boolean.class, Boolean.class);

    void start() {
        cluster.answer(
                FLUSH,
                any -> links().finishReads()
                        .thenCompose(read -> links().roundTripOnRoutes())
                        .thenApply(done -> true));
    }

    /** After the first round every server knows the successor, and after the second, what it has sent before is here. Never fails. */
    CompletableFuture<Void> await() {
        return flushAll()
                .thenCompose(known -> flushAll())
                .thenCompose(arrived -> cluster.onControl(links().finishReads()));
    }

    /** Whether one of the servers that it waits for has missed heartbeats. */
    boolean isStalled() {
        return servers().anyMatch(elections::isSilent);
    }

    private CompletableFuture<Boolean> flushAll() {
        return Retries.gather(
                true,
                servers()
                        .map(server -> cluster.attempts()
                                .awaitEnd(
                                        HandoverCalls.TIMEOUT,
                                        cluster.ask(server, FLUSH, true),
                                        () -> elections.isGone(server))));
    }

    private Stream<String> servers() {
        Set<String> routed = cluster.parts().topology().get().storing();
        return elections.reachable().stream()
                .filter(server -> server.equals(cluster.self()) || routed.contains(server));
    }

    private LinkRoundTrips links() {
        return cluster.parts().links();
    }
}
