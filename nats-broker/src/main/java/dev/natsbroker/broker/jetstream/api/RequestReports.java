package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.events.ApiAudit;
import dev.natsbroker.broker.events.ClientInfo;
import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.cluster.RequestClients;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.OutboundMessage;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reports API requests and their senders: as advisories in the account, and as a copy of each request for subscribers in the system account.
 * Owned by the control lane.
 */
final class RequestReports {
    private static final int WAITING_MAX = 1_024;

    private final String server;
    private final @Nullable ClusterNode node;
    private CompletableFuture<Void> lastAdvisory = CompletableFuture.completedFuture(null);
    private int waiting;

    /** @param node null if the server is standalone */
    RequestReports(String server, @Nullable ClusterNode node) {
        this.server = server;
        this.node = node;
    }

    private @Nullable RequestClients clients() {
        ClusterMember member = node == null ? null : node.member();
        return member == null ? null : member.clients();
    }

    /** A request of an account has arrived, whichever server answers it. */
    void arrived(ApiRequest request, @Nullable ApiAccount system) {
        RequestClients clients = clients();
        if (clients != null && request.origin() != null && isAdvised(request)) {
            clients.keep(keyOf(request), knownHere(request));
        }
        // In a cluster every server gets every request, so the copy need not leave this one.
        if (system != null) {
            byte[] subject = bytes(request.subject());
            system.publisher()
                    .showToClients(
                            subject,
                            () -> new OutboundMessage()
                                    .to(subject)
                                    .body(
                                            bytes("NATS/1.0\r\nNats-Request-Info: "
                                                    + knownHere(request).json() + "\r\n\r\n"),
                                            request.body()));
        }
    }

    private static boolean isAdvised(ApiRequest request) {
        return request.served().advisories().isWanted(ApiAudit.SUBJECT)
                || request.name().startsWith("STREAM.SNAPSHOT.")
                || request.name().startsWith("STREAM.RESTORE.");
    }

    /** Publishes an advisory in the request's account once its client is known, and after earlier advisories that still wait for their client. */
    void advise(ApiRequest request, Function<ClientInfo, Advisory> advisory) {
        waiting++;
        lastAdvisory = lastAdvisory
                .thenCombine(request.client(this::find), (before, client) -> client)
                .thenAccept(client -> request.served().advisories().publish(advisory.apply(client)))
                .handle((done, failure) -> {
                    waiting--;
                    return null;
                });
    }

    private CompletableFuture<ClientInfo> find(ApiRequest request) {
        RequestClients clients = clients();
        ClientInfo known = knownHere(request);
        return clients == null || request.origin() != null || request.reply().length == 0 || waiting > WAITING_MAX
                ? CompletableFuture.completedFuture(known)
                : clients.find(keyOf(request), known);
    }

    private ClientInfo knownHere(ApiRequest request) {
        MessageSender origin = request.origin();
        RequestClients clients = clients();
        String account = request.served().name();
        return origin == null
                ? ClientInfo.ofAccount(account)
                : ClientInfo.of(origin.describe(), account, server, clients == null ? "" : clients.clusterName());
    }

    /** A gateway puts three tokens before the reply subject. */
    static String keyOf(ApiRequest request) {
        String reply = new String(request.reply(), StandardCharsets.UTF_8);
        String[] tokens = reply.split("\\.", 4);
        String own = tokens.length == 4 && tokens[0].equals("_GR_") ? tokens[3] : reply;
        return request.served().name() + ' ' + request.subject() + ' ' + own;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
