package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.json.JavaJson;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.RecordStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The members of shared subscriptions. A group's consumer exists as long as it has one, connected or not. */
final class SharedGroups {

    /** A group that was empty gets a consumer with a new name, so a member that joins never loses it to the last one that leaves. */
    record Members(String consumer, Set<String> sessions) {}

    private SharedGroups() {}

    /** Adds the session, and returns the name of the group's consumer. */
    static CompletableFuture<String> join(AccountStores stores, String filter, String session) {
        return stores.records.inTurn(keyOf(filter), () -> add(stores, filter, session));
    }

    private static CompletableFuture<String> add(AccountStores stores, String filter, String session) {
        return stores.records
                .read(keyOf(filter))
                .thenCompose(stored -> {
                    Members group = stored.json().isEmpty() ? new Members("", Set.of()) : parse(stored);
                    if (group.sessions.isEmpty()) {
                        Members founded = new Members("share_" + stores.loop.uniqueId(), Set.of(session));
                        CompletableFuture<Void> cleaned = group.consumer.isEmpty()
                                ? Stages.done()
                                : stores.messages.deleteConsumer(group.consumer);
                        return cleaned.thenCompose(done -> write(stores, stored, founded))
                                .thenApply(revision -> founded.consumer);
                    }
                    return group.sessions.add(session)
                            ? write(stores, stored, group).thenApply(revision -> group.consumer)
                            : CompletableFuture.completedFuture(group.consumer);
                })
                .exceptionallyCompose(
                        StoreException.on(StoreException.Kind.CONFLICT, () -> add(stores, filter, session)));
    }

    /** Removes the session, and with the last one the group. */
    static CompletableFuture<Void> leave(AccountStores stores, String filter, String session) {
        return stores.records.inTurn(keyOf(filter), () -> remove(stores, filter, session));
    }

    private static CompletableFuture<Void> remove(AccountStores stores, String filter, String session) {
        return stores.records
                .read(keyOf(filter))
                .thenCompose(stored -> {
                    if (stored.json().isEmpty()) {
                        return Stages.done();
                    }
                    Members group = parse(stored);
                    group.sessions.remove(session);
                    return write(stores, stored, group)
                            .thenCompose(revision -> group.sessions.isEmpty()
                                    ? delete(stores, stored.key(), revision, group)
                                    : Stages.done());
                })
                .exceptionallyCompose(
                        StoreException.on(StoreException.Kind.CONFLICT, () -> remove(stores, filter, session)));
    }

    private static CompletableFuture<Void> delete(AccountStores stores, String key, long revision, Members group) {
        return stores.messages
                .deleteConsumer(group.consumer)
                .thenCompose(deleted -> stores.records.write(key, revision, ""))
                .thenAccept(deleted -> {});
    }

    private static CompletableFuture<Long> write(AccountStores stores, RecordStore.Versioned stored, Members group) {
        return stores.records.write(stored.key(), stored.revision(), JavaJson.text(group));
    }

    private static Members parse(RecordStore.Versioned stored) {
        return JavaJson.read(stored.json(), Members.class);
    }

    private static String keyOf(String filter) {
        return "$share." + ShortHash.of(filter);
    }
}
