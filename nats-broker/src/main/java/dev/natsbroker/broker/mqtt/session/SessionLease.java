package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.Stages;
import java.util.Objects;
import java.util.OptionalLong;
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

    /** Completes when the next lease may begin. Any thread. */
    final CompletableFuture<Void> released = new CompletableFuture<>();

    SessionState state;

    /** The connection, until it closes. Any thread. */
    volatile @Nullable SessionClient client;

    /** When it has replaced a living connection; set before it is registered. */
    OptionalLong takeoverNanos = OptionalLong.empty();

    private long revision;
    private boolean hasRecord;
    private boolean isOpen;
    private CompletableFuture<Void> writing = Stages.done();
    private @Nullable CompletableFuture<Void> nextWrite;

    SessionLease(AccountSessions sessions, AccountStores stores, String clientId) {
        this.sessions = sessions;
        this.stores = stores;
        this.key = ShortHash.of(clientId);
        this.state = SessionState.of(clientId);
    }

    /** Reads the record; the result says whether there is one. */
    CompletableFuture<Boolean> load() {
        return stores.records.read(key).thenApply(stored -> {
            SessionState found =
                    stored.json().isEmpty() ? SessionState.of(state.id) : SessionState.parse(stored.json());
            PacketException.require(
                    found.id.equals(state.id),
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                    "another client id has the same hash; choose a different one");
            state = found.limitedBy(stores.loop.options().mqtt());
            revision = stored.revision();
            hasRecord = !stored.json().isEmpty();
            writing = Stages.done();
            nextWrite = null;
            return hasRecord;
        });
    }

    long revision() {
        return revision;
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

    /** The client has the session. */
    void opened() {
        isOpen = true;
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
        boolean needsRecord = state.needsRecord();
        if (!needsRecord && !hasRecord) {
            return Stages.done();
        }
        String json = needsRecord ? state.toJson(stores.records.bytesMax()) : "";
        return (hasRecord ? stores.records.write(key, revision, json) : stores.records.create(key, revision, json))
                .thenAccept(written -> {
                    revision = written;
                    hasRecord = needsRecord;
                });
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
    void writtenElsewhere(long seen) {
        stores.loop.execute(() -> {
            if (isOpen && writing.isDone() && seen > revision) {
                evict();
            }
        });
    }
}
