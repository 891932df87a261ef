package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.peer.Call;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Waits for the requests that other servers have sent before they learned that a subscription has ended. Used on the control lane. */
record RequestDrain(ClusterContext cluster) {
    private static final Call<Boolean, Boolean> ECHO = new Call<>("echo", Boolean.class, Boolean.class);

    /** A server that hangs must not use up the two retries of 250 ms that clients make. */
    private static final Duration TIMEOUT = Duration.ofMillis(250);

    /** Accounts use other connections than the echo request, and leaf nodes are further away. */
    private static final Duration MARGIN = Duration.ofMillis(50);

    void start() {
        cluster.answer(ECHO, CompletableFuture::completedFuture);
    }

    /** Waits for each server as long as it is connected, however slow it is, up to {@code limit}. Never fails. */
    CompletableFuture<Boolean> awaitAll(Elections elections, Duration limit) {
        Map<String, CompletableFuture<Boolean>> echoes = new TreeMap<>();
        elections
                .reachable()
                .forEach(server -> echoes.put(
                        server, cluster.replicas().calls().ask(server, ECHO, true, cluster.control(), limit)));
        return cluster.attempts()
                .await(
                        limit,
                        () -> echoes.entrySet().stream()
                                .allMatch(each -> each.getValue().isDone() || elections.isGone(each.getKey())));
    }

    /** Never fails. */
    CompletableFuture<Void> await() {
        CompletableFuture<?> echoes = CompletableFuture.allOf(cluster.livePeers().online().keySet().stream()
                .map(server -> cluster.ask(server, ECHO, true).exceptionally(failure -> false))
                .toArray(CompletableFuture[]::new));
        return CompletableFuture.anyOf(
                        echoes,
                        cluster.clusterClock().pause(cluster.clusterClock().scaled(TIMEOUT), cluster.control()))
                .thenCompose(over -> cluster.clusterClock().pause(MARGIN, cluster.control()));
    }
}
