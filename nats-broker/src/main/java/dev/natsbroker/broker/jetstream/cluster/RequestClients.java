package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.events.ClientInfo;
import dev.natsbroker.broker.jetstream.peer.Call;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * Tells the server that handles an API request what only the client's own server knows: who the client is, for advisories, and what it may
 * publish to. A request is named by a cluster-wide key. Owned by the control lane.
 */
public final class RequestClients {
    /** The response is the JSON of the client, or empty. */
    private static final Call<String, String> CLIENT = new Call<>("client", String.class, String.class);

    private static final Call<String, PublishRights> RIGHTS = new Call<>("rights", String.class, PublishRights.class);
    private static final int CLIENTS_MAX = 4_096;
    private static final int RIGHTS_MAX = 16_384;

    /** The question may overtake the request on the client's server. */
    private static final Duration ARRIVAL_TIMEOUT = Duration.ofMillis(500);

    private static final Duration KEPT_FOR = Duration.ofSeconds(10);

    private final ClusterContext cluster;
    private final Map<String, ClientInfo> clients = new LinkedHashMap<>();
    private final Map<String, PublishRights> rights = new HashMap<>();

    RequestClients(ClusterContext cluster) {
        this.cluster = cluster;
    }

    void start() {
        cluster.answer(CLIENT, request -> {
            ClientInfo client = clients.remove(request);
            return CompletableFuture.completedFuture(client == null ? "" : client.json());
        });
        cluster.answer(
                RIGHTS,
                request -> cluster.attempts()
                        .await(ARRIVAL_TIMEOUT, () -> rights.containsKey(request))
                        .thenApply(isKnown -> takeRights(request)));
    }

    /** The name of this server's cluster. */
    public String clusterName() {
        return cluster.name();
    }

    /** Records that a local client sent a request. */
    public void keep(String request, ClientInfo client) {
        clients.put(request, client);
        if (clients.size() > CLIENTS_MAX) {
            clients.remove(clients.keySet().iterator().next());
        }
    }

    /** Records the rights of the local client that sent a request. */
    public void keep(String request, PublishRights granted) {
        if (rights.size() < RIGHTS_MAX) {
            rights.put(request, granted);
            cluster.after(cluster.clusterClock().scaled(KEPT_FOR), () -> rights.remove(request));
        }
    }

    /** Removes and returns them: they count once, so that nobody gains them by repeating the request. */
    public PublishRights takeRights(String request) {
        return Objects.requireNonNullElse(rights.remove(request), PublishRights.NONE);
    }

    /** Asks the other servers; completes with {@code otherwise} if none of them knows. */
    public CompletableFuture<ClientInfo> find(String request, ClientInfo otherwise) {
        return askOthers(CLIENT, request, "").thenApply(json -> json.isEmpty() ? otherwise : new ClientInfo(json));
    }

    /** Asks the other servers; completes without rights if none of them knows the request. */
    public CompletableFuture<PublishRights> findRights(String request) {
        return askOthers(RIGHTS, request, PublishRights.NONE);
    }

    /** Completes on the control lane, with the first answer other than {@code unknown} if there is one. */
    private <A> CompletableFuture<A> askOthers(Call<String, A> call, String request, A unknown) {
        CompletableFuture<A> found = new CompletableFuture<>();
        CompletableFuture<?>[] asking = cluster.livePeers().online().keySet().stream()
                .filter(server -> !server.equals(cluster.self()))
                .map(server -> cluster.ask(server, call, request).thenAccept(answer -> {
                    if (!answer.equals(unknown)) {
                        found.complete(answer);
                    }
                }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(asking).whenComplete((done, failure) -> found.complete(unknown));
        return found;
    }
}
