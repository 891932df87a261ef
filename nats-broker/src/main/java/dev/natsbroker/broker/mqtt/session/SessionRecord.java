package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.json.JavaJson;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.RecordStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;

/**
 * Reads and writes the state of one session by compare-and-set. Many subscriptions are stored in parts of their own, so that a QoS 2 message does
 * not write them. A part never changes: it is written before the record that names it, and purged after the record that no longer does. One
 * operation at a time. Owned by an event loop.
 */
final class SessionRecord {

    /** So many subscriptions are in the record itself. */
    private static final int INLINE_MAX = 16;

    private final AccountStores stores;
    private final String key;
    private long revision;
    private boolean exists;
    private boolean isIncomplete;
    /** The names of the parts, and what they hold. */
    private List<String> parts = List.of();

    private List<SessionSubscription> inParts = List.of();

    SessionRecord(AccountStores stores, String key) {
        this.stores = stores;
        this.key = key;
    }

    long revision() {
        return revision;
    }

    boolean exists() {
        return exists;
    }

    /** Whether a part was missing. Either an operator has removed it, or the record has changed, and its next write conflicts. */
    boolean isIncomplete() {
        return isIncomplete;
    }

    /** The session has ended, so that nothing of it is missing any more. */
    void forget() {
        isIncomplete = false;
    }

    /** A new state if there is no record. */
    CompletableFuture<SessionState> read(String clientId) {
        return stores.records.read(key).thenCompose(stored -> {
            SessionState state =
                    stored.json().isEmpty() ? SessionState.of(clientId) : SessionState.parse(stored.json());
            PacketException.require(
                    state.id.equals(clientId),
                    ReasonCode.CLIENT_IDENTIFIER_NOT_VALID,
                    "another client id has the same hash; choose a different one");
            isIncomplete = false;
            return Stages.forEach(state.parts, part -> readPart(part, state)).thenApply(read -> {
                revision = stored.revision();
                exists = !stored.json().isEmpty();
                parts = state.parts;
                inParts = parts.isEmpty() ? List.of() : state.allSubscriptions();
                return state;
            });
        });
    }

    private CompletableFuture<Void> readPart(String part, SessionState into) {
        return stores.records.readFromLeader(key + '.' + part).thenAccept(json -> {
            isIncomplete |= json.isEmpty();
            if (!json.isEmpty()) {
                List.of(JavaJson.read(json, SessionSubscription[].class)).forEach(into::restore);
            }
        });
    }

    CompletableFuture<Void> write(SessionState state) {
        if (!state.needsRecord()) {
            return exists ? replace("", Map.of(), List.of()) : Stages.done();
        }
        int bytesMax = stores.records.bytesMax();
        boolean isSmall = !state.outlivesConnection() || state.subscriptions.size() + state.ended.size() <= INLINE_MAX;
        if (isSmall) {
            String whole = state.toJson(List.of(), bytesMax);
            if (!state.outlivesConnection() || ByteBufUtil.utf8Bytes(whole) <= bytesMax) {
                return replace(whole, Map.of(), List.of());
            }
        }
        List<SessionSubscription> all = state.allSubscriptions();
        if (!parts.isEmpty() && all.equals(inParts)) {
            return put(state.toJson(parts, bytesMax));
        }
        Map<String, String> next = divide(all, bytesMax / 2); // a response has a part in Base64
        return replace(state.toJson(List.copyOf(next.keySet()), bytesMax), next, all);
    }

    /** The JSON of each part, by its name. */
    private Map<String, String> divide(List<SessionSubscription> all, int bytesMax) {
        List<StringJoiner> arrays = new ArrayList<>();
        int bytes = bytesMax;
        for (SessionSubscription each : all) {
            String json = JavaJson.text(each);
            int size = ByteBufUtil.utf8Bytes(json) + 1;
            if (bytes + size > bytesMax) {
                arrays.add(new StringJoiner(",", "[", "]"));
                bytes = 0;
            }
            arrays.get(arrays.size() - 1).add(json);
            bytes += size;
        }
        Map<String, String> named = new LinkedHashMap<>();
        arrays.forEach(array -> named.put(stores.loop.uniqueId(), array.toString()));
        return named;
    }

    /** All parts that are older than the replaced record are unused afterwards, also those that a crash has left. */
    private CompletableFuture<Void> replace(String json, Map<String, String> next, List<SessionSubscription> inNext) {
        boolean hadParts = !parts.isEmpty();
        long replaced = revision;
        return Stages.forEach(
                        next.entrySet(),
                        part -> stores.records
                                .write(key + '.' + part.getKey(), 0, part.getValue())
                                .thenAccept(written -> {}))
                .thenCompose(written -> put(json))
                .thenCompose(written -> {
                    parts = List.copyOf(next.keySet());
                    inParts = inNext;
                    return hadParts ? stores.records.purgeParts(key, replaced) : Stages.done();
                });
    }

    private CompletableFuture<Void> put(String json) {
        RecordStore records = stores.records;
        return (exists ? records.write(key, revision, json) : records.create(key, revision, json))
                .thenAccept(written -> {
                    revision = written;
                    exists = !json.isEmpty();
                });
    }
}
