package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.Topology;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Waits until the other clusters know this server's subscriptions. They learn of a subscription on other connections than those that carry
 * messages to them, and possibly from another server of this cluster, so a response can overtake it. Used on the control lane.
 */
record GatewayInterest(ClusterContext cluster) {

    private static final Call<Boolean, Boolean> CONFIRM = new Call<>("gateway-interest", Boolean.class, Boolean.class);

    /** Below the two seconds of the most impatient clients, whose requests must not fail because some other cluster hangs. */
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);

    void start() {
        cluster.answer(
                CONFIRM, any -> cluster.parts().links().roundTripOnGateways().thenApply(done -> true));
    }

    /** Completes when the other clusters know the subscriptions of {@code server}, and it has read what they had sent before. */
    CompletableFuture<Boolean> confirmAt(String server) {
        return cluster.ask(server, CONFIRM, true);
    }

    /** Never fails, even if a call does. */
    CompletableFuture<?> await() {
        Topology around = cluster.parts().topology().get();
        if (around.otherClusters() == Topology.Gateways.NONE) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Boolean> confirmed = cluster.onControl(
                        cluster.parts().links().roundTripOnRoutes())
                .thenCompose(routed -> Retries.gather(
                        true,
                        cluster.livePeers().online().entrySet().stream()
                                .filter(each ->
                                        each.getValue().profile().cluster().equals(around.cluster()))
                                .map(each -> confirmAt(each.getKey()))));
        return CompletableFuture.anyOf(confirmed, cluster.clusterClock().pause(TIMEOUT, cluster.control()));
    }
}
