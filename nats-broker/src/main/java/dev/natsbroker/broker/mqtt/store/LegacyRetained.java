package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.core.JacksonException;

/** Moves the retained messages of nats-server 2.9, which share one subject, to a subject each. It can be repeated, also by several servers at once. */
final class LegacyRetained {

    private static final String SUBJECT = "$MQTT.rmsgs";
    private static final String ONLY_IF_ABSENT = MqttHeaders.line("Nats-Expected-Last-Subject-Sequence", 0);

    private final StoreClient store;

    /** A crash of nats-server can leave a replaced message behind. */
    private final Map<String, Long> newest = new HashMap<>();

    LegacyRetained(StoreClient store) {
        this.store = store;
    }

    CompletableFuture<?> move() {
        return forEach(0, this::note)
                .thenCompose(noted -> forEach(0, this::copy))
                .thenCompose(copied -> store.call("STREAM.PURGE." + MqttStreams.RETAINED, Map.of("filter", SUBJECT)));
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
        try {
            return GoJson.tree(entry.payload()).path("subject").asString("");
        } catch (JacksonException e) {
            return "";
        }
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
