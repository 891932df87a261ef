package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.peer.Call;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Tells the server that handles a request what its client may publish to, which only the client's own server knows. Owned by the control lane. */
public final class RequestRights {
    private static final Call<String, PublishRights> RIGHTS = new Call<>("rights", String.class, PublishRights.class);
    private static final int KEPT_MAX = 16_384;

    /** The question may overtake the request on the client's server. */
    private static final Duration ARRIVAL_TIMEOUT = Duration.ofMillis(500);

    private static final Duration KEPT_FOR = Duration.ofSeconds(10);

    private final Map<String, PublishRights> recent = new HashMap<>();
    private final ClusterContext cluster;

    RequestRights(ClusterContext cluster) {
        this.cluster = cluster;
    }

    void start() {
        cluster.answer(
                RIGHTS,
                request -> cluster.attempts()
                        .await(ARRIVAL_TIMEOUT, () -> recent.containsKey(request))
                        .thenApply(isKnown -> forget(request)));
    }

    /** Records the rights of the local client that sent the request with this cluster-wide key. */
    public void keep(String request, PublishRights rights) {
        if (recent.size() < KEPT_MAX) {
            recent.put(request, rights);
            cluster.clusterClock()
                    .after(cluster.clusterClock().scaled(KEPT_FOR), cluster.control(), () -> recent.remove(request));
        }
    }

    /** Removes and returns them: they count once, so that nobody gains them by repeating the request. */
    public PublishRights forget(String request) {
        return Objects.requireNonNullElse(recent.remove(request), PublishRights.NONE);
    }

    /** Asks the other servers; completes on the control lane, without rights if none knows the request. */
    public CompletableFuture<PublishRights> find(String request) {
        CompletableFuture<PublishRights> found = new CompletableFuture<>();
        CompletableFuture<?>[] asking = cluster.livePeers().online().keySet().stream()
                .filter(server -> !server.equals(cluster.self()))
                .map(server -> cluster.ask(server, RIGHTS, request).thenAccept(rights -> {
                    if (!rights.equals(PublishRights.NONE)) {
                        found.complete(rights);
                    }
                }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(asking).whenComplete((done, failure) -> found.complete(PublishRights.NONE));
        return found;
    }
}
