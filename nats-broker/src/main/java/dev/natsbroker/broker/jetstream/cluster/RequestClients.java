package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.events.ClientInfo;
import dev.natsbroker.broker.jetstream.peer.Call;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Identifies the client that sent an API request. Only the client's own server knows it, but often another server responds and publishes the
 * advisory. Owned by the control lane.
 */
public final class RequestClients {
    /** The response is the JSON of the client, or empty. */
    private static final Call<String, String> CLIENT = new Call<>("client", String.class, String.class);

    private static final int KEPT_MAX = 4_096;

    private final ClusterContext cluster;
    private final Map<String, ClientInfo> recent = new LinkedHashMap<>();

    RequestClients(ClusterContext cluster) {
        this.cluster = cluster;
    }

    void start() {
        cluster.answer(CLIENT, request -> {
            ClientInfo client = recent.remove(request);
            return CompletableFuture.completedFuture(client == null ? "" : client.json());
        });
    }

    /** The name of this server's cluster. */
    public String clusterName() {
        return new ClusterInfos(cluster).clusterName();
    }

    /** Records that a local client sent the request with this cluster-wide key. */
    public void keep(String request, ClientInfo client) {
        recent.put(request, client);
        if (recent.size() > KEPT_MAX) {
            recent.remove(recent.keySet().iterator().next());
        }
    }

    /** Queries the other servers; completes on the control lane, with {@code otherwise} if none of them knows. */
    public CompletableFuture<ClientInfo> find(String request, ClientInfo otherwise) {
        CompletableFuture<ClientInfo> found = new CompletableFuture<>();
        CompletableFuture<?>[] asking = cluster.livePeers().online().keySet().stream()
                .filter(server -> !server.equals(cluster.self()))
                .map(server -> cluster.ask(server, CLIENT, request).thenAccept(json -> {
                    if (!json.isEmpty()) {
                        found.complete(new ClientInfo(json));
                    }
                }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(asking).whenComplete((done, failure) -> found.complete(otherwise));
        return found;
    }
}
