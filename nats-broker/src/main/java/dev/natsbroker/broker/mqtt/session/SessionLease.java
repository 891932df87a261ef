package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.Stages;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The exclusive right to change a session. On this server, {@link AccountSessions} grants it; between servers the record does, because each write
 * names the revision that it replaces. Owned by an event loop, except where noted.
 */
final class SessionLease {

    final AccountStores stores;
    final AccountSessions sessions;
    final String key;

    /** The user of the connection; null if it has none, or if there is no connection. */
    final @Nullable SessionUser user;
    /** Completes when the client has the session. Any thread. */
    final CompletableFuture<Void> opened = new CompletableFuture<>();
    /** Completes when the next lease may begin. Any thread. */
    final CompletableFuture<Void> released = new CompletableFuture<>();

    SessionState state;
    /** The connection, until it closes. Any thread. */
    volatile @Nullable SessionClient client;
    /** When it has replaced a living connection; set before it is registered. */
    OptionalLong takeoverNanos = OptionalLong.empty();

    private final SessionRecord record;
    private boolean isLoaded;
    private CompletableFuture<Void> writing = Stages.done();
    private @Nullable CompletableFuture<Void> nextWrite;

    SessionLease(AccountSessions sessions, AccountStores stores, String clientId, @Nullable SessionClient client) {
        this.sessions = sessions;
        this.stores = stores;
        this.key = ShortHash.of(clientId);
        this.state = SessionState.of(clientId);
        this.client = client;
        this.user = client == null ? null : client.user();
        this.record = new SessionRecord(stores, key);
    }

    /** Reads the record; the result says whether there is one. */
    CompletableFuture<Boolean> load() {
        return record.read(state.id).thenApply(found -> {
            state = found.limitedBy(stores.loop.options().mqtt());
            isLoaded = true;
            writing = Stages.done();
            nextWrite = null;
            return record.exists();
        });
    }

    boolean isLoaded() {
        return isLoaded;
    }

    boolean isIncomplete() {
        return record.isIncomplete();
    }

    long revision() {
        return record.revision();
    }

    /** Whether a connection of this user may replace that of the lease. Any thread. */
    boolean yieldsTo(String otherUser) {
        return user == null || user.name().equals(otherUser);
    }

    /** The session has ended. */
    void forget() {
        state = SessionState.of(state.id);
        record.forget();
    }

    /** Names this server as the owner in the next write. The delays of an abandoned session begin now. */
    void claim() {
        if (state.owner != null) {
            state.wasAbandoned = true;
            state.replays.forEach(replay -> replay.progress().sent = replay.end());
            state.disconnectedMillis = stores.loop.nowMillis();
        }
        state.owner = sessions.peers().self();
    }

    /** Stores the state without an owner. */
    CompletableFuture<Void> saveAsReleased() {
        state.owner = null;
        return save();
    }

    /** Fails if the session has another owner by now. */
    CompletableFuture<Void> proveHeld() {
        return released.isDone() ? CompletableFuture.failedFuture(new CancellationException()) : save();
    }

    /** Stores a change that matters only to a later connection. */
    CompletableFuture<Void> saveIfKept() {
        return state.outlivesConnection() && !released.isDone() ? save() : Stages.done();
    }

    /** Stores the state. The changes during one write share the next. After a failure the revision is unknown, so all later ones fail too. */
    CompletableFuture<Void> save() {
        if (writing.isDone() && nextWrite == null) {
            writing = writing.thenCompose(written -> write());
            return writing;
        }
        if (nextWrite == null) {
            nextWrite = writing.thenCompose(written -> {
                writing = Objects.requireNonNull(nextWrite);
                nextWrite = null;
                return write();
            });
        }
        return Objects.requireNonNull(nextWrite);
    }

    private CompletableFuture<Void> write() {
        return record.write(state)
                .thenRun(() -> sessions.quota().note(key, state.outlivesConnection(), state.filterCount()));
    }

    /** Closes the connection, if it still has one. Any thread. */
    void evict() {
        stores.loop.execute(() -> {
            SessionClient connected = client;
            if (connected != null) {
                connected.takenOver();
            }
        });
    }

    /** A scan has seen this revision, which does not name this server. The takeover notice may have been lost. Any thread. */
    void writtenElsewhere(long seen, @Nullable SessionUser writer) {
        stores.loop.execute(() -> {
            if (opened.isDone()
                    && writing.isDone()
                    && seen > revision()
                    && (record.exists() || yieldsTo(SessionUser.nameOf(writer)))) {
                evict();
            }
        });
    }
}
