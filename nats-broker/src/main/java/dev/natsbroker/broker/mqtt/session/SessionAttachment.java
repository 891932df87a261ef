package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.Stages;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One connection's hold on a session, from its CONNECT until the session is stored for the next. Owned by the connection's event loop. */
public final class SessionAttachment {

    private final SessionLease lease;
    private final CompletableFuture<MqttSession> session;
    private @Nullable MqttSession opened;
    private boolean isAccepted;

    /** Begins to take the session. */
    public SessionAttachment(
            AccountSessions sessions, AccountStores stores, SessionClient client, SessionRequest request) {
        lease = new SessionLease(sessions, stores, request.clientId());
        lease.client = client;
        session = stores.streams
                .ready()
                .thenCompose(ready -> sessions.acquire(lease))
                .thenCompose(acquired -> lease.client == null
                        ? CompletableFuture.<Boolean>failedFuture(new CancellationException())
                        : new SessionLifecycle(lease).connect(request))
                .thenApply(isPresent -> {
                    isAccepted = lease.client != null;
                    lease.opened();
                    opened = new MqttSession(lease, client, request, isPresent);
                    return opened;
                });
    }

    /** Completes when the connection has the session. */
    public CompletableFuture<MqttSession> session() {
        return session;
    }

    /** The connection has closed. The will follows {@code published}, the last of its messages. */
    public void detach(CompletableFuture<Void> published) {
        lease.client = null;
        long now = lease.stores.loop.nowMillis();
        // Deferred, because a connection can close in the middle of a delivery.
        lease.sessions.releaseAfter(
                lease,
                Stages.onFailure(session, reported -> {})
                        .thenComposeAsync(settled -> leave(published, now), lease.stores.loop::execute));
    }

    private CompletableFuture<Void> leave(CompletableFuture<Void> published, long disconnectedMillis) {
        if (opened == null) {
            return Stages.done();
        }
        if (!isAccepted) {
            opened.discardWill();
        }
        lease.state.disconnectedMillis = disconnectedMillis;
        return Stages.onFailure(CompletableFuture.allOf(opened.close(), published), reported -> {})
                .thenCompose(drained -> new SessionLifecycle(lease).leave());
    }
}
