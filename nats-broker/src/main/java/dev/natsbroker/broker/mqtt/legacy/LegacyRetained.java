package dev.natsbroker.broker.mqtt.legacy;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.store.MessageSnapshot;
import dev.natsbroker.broker.mqtt.store.MqttStreams;
import dev.natsbroker.broker.mqtt.store.RetainedStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreClient;
import dev.natsbroker.broker.mqtt.store.StoreException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Retained messages as JSON, which older versions of nats-server store: those of 2.9 all on one subject. */
public final class LegacyRetained {

    private static final String SUBJECT = "$MQTT.rmsgs";
    private static final String ONLY_IF_ABSENT = MqttHeaders.line("Nats-Expected-Last-Subject-Sequence", 0);

    private record Stored(String subject, int flags, String msg) {}

    private final StoreClient store;

    /** A crash of nats-server can leave a replaced message behind. */
    private final Map<String, Long> newest = new HashMap<>();

    private LegacyRetained(StoreClient store) {
        this.store = store;
    }

    /** Moves the messages that share a subject to a subject each. It can be repeated, also by several servers at once. */
    public static CompletableFuture<?> separate(StoreClient store) {
        LegacyRetained old = new LegacyRetained(store);
        return old.forEach(0, old::note)
                .thenCompose(noted -> old.forEach(0, old::copy))
                .thenCompose(copied -> store.call("STREAM.PURGE." + MqttStreams.RETAINED, Map.of("filter", SUBJECT)));
    }

    /** Like {@link RetainedStore#read}, for an entry in any form. */
    public static @Nullable Publication read(MessageSnapshot entry) {
        if (RetainedStore.hasFlags(entry)) {
            return RetainedStore.read(entry);
        }
        Stored stored = GoJson.pick(entry.payload(), Stored.class);
        try {
            return RetainedStore.messageOf(
                    entry, stored.flags, "", Base64.getDecoder().decode(stored.msg));
        } catch (IllegalArgumentException notBase64) {
            return null;
        }
    }

    private CompletableFuture<Void> note(MessageSnapshot entry) {
        newest.put(subjectOf(entry), entry.storedSequence());
        return Stages.done();
    }

    private CompletableFuture<Void> copy(MessageSnapshot entry) {
        String subject = subjectOf(entry);
        if (subject.isEmpty() || !newest.remove(subject, entry.storedSequence())) {
            return Stages.done();
        }
        return store.store(MqttStreams.RETAINED_PREFIX + subject, ONLY_IF_ABSENT, entry.payload(), true)
                .thenAccept(stored -> {})
                .exceptionallyCompose(StoreException.on(StoreException.Kind.CONFLICT, Stages::done));
    }

    /** Empty if the entry is no retained message. */
    private static String subjectOf(MessageSnapshot entry) {
        return GoJson.pick(entry.payload(), Stored.class).subject;
    }

    private CompletableFuture<Void> forEach(long after, Function<MessageSnapshot, CompletableFuture<Void>> step) {
        return store.page(MqttStreams.RETAINED, SUBJECT, after).thenCompose(page -> {
            long last = page.messages().stream()
                    .mapToLong(MessageSnapshot::storedSequence)
                    .max()
                    .orElse(after);
            return CompletableFuture.allOf(page.messages().stream().map(step).toArray(CompletableFuture<?>[]::new))
                    .thenCompose(done -> page.isLast() ? Stages.done() : forEach(last, step));
        });
    }
}
