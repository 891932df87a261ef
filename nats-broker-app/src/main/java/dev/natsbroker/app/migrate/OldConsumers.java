package dev.natsbroker.app.migrate;

import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.api.archive.ArchiveReader;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The consumers of an old stream.
 *
 * @param old the old system
 * @param stream its name
 */
record OldConsumers(ApiClient old, String stream) {

    /** The end of the pauses that a migration sets, by which a later run tells them from an operator's. */
    static final String PAUSED_UNTIL = "2200-01-01T00:00:00Z";

    /** How long clients get to acknowledge what they are working on. */
    static final Duration DRAIN = Duration.ofMillis(150);

    private static final int LEVEL_OF_PAUSE = 1;

    /** From nats-server 2.15 on, a snapshot begins with the consumers. Earlier ones have them behind all messages. */
    private static final int LEVEL_OF_SNAPSHOT = 5;

    private static final int CHUNK_BYTES = 32 << 10;

    static boolean canPause(StreamDetails info) {
        return info.apiLevel() >= LEVEL_OF_PAUSE;
    }

    /** The consumers that move. Mirrors and sources create their direct consumers again. */
    List<ConsumerDetails> list() {
        Map<String, ConsumerDetails> listed = new TreeMap<>();
        old.list("CONSUMER.LIST." + stream, "consumers").stream()
                .map(info -> new ConsumerDetails(info, null))
                .forEach(consumer -> listed.put(consumer.name(), consumer));
        // Clusters of some versions leave consumers without a leader out of the list, or report its first page as all.
        for (JsonNode name : old.list("CONSUMER.NAMES." + stream, "consumers")) {
            listed.computeIfAbsent(name.asString(), this::find);
        }
        return listed.values().stream().filter(consumer -> !consumer.isDirect()).toList();
    }

    private @Nullable ConsumerDetails find(String name) {
        JsonNode info = unlessDeleted(() -> old.call("CONSUMER.INFO." + stream + '.' + name, ApiClient.object()));
        return info == null ? null : new ConsumerDetails(info, null);
    }

    /** Stops the deliveries of the applications' durable consumers, so that the two systems do not deliver the same messages. */
    void pause() {
        setPause(ConsumerDetails::needsPause, ApiClient.object().put("pause_until", PAUSED_UNTIL));
    }

    void resume() {
        setPause(ConsumerDetails::isPausedByMigration, ApiClient.object());
    }

    private void setPause(Predicate<ConsumerDetails> which, JsonNode request) {
        List<String> subjects = list().stream()
                .filter(which)
                .map(consumer -> "CONSUMER.PAUSE." + stream + '.' + consumer.name())
                .toList();
        ApiClient.retrying(() -> {
            subjects.stream()
                    .map(subject -> old.send(subject, request))
                    .toList()
                    .forEach(OldConsumers::unlessDeleted);
            return subjects;
        });
    }

    private static @Nullable JsonNode unlessDeleted(Supplier<JsonNode> response) {
        try {
            return response.get();
        } catch (MigrationException e) {
            if (e.is(JetStreamError.CONSUMER_NOT_FOUND)) {
                return null;
            }
            throw e;
        }
    }

    /** Waits briefly until nothing is pending, because then the infos are the whole state. */
    void drain() {
        Polling.until(
                DRAIN, () -> list().stream().noneMatch(consumer -> consumer.hasPending() && !consumer.feedsStream()));
    }

    /** The consumers with as much of their state as the server reveals. The snapshot of a replicated stream says no more than the infos. */
    List<ConsumerDetails> read(StreamDetails info) {
        List<ConsumerDetails> consumers = list();
        if (info.apiLevel() < LEVEL_OF_SNAPSHOT
                || info.json().path("cluster").has("replicas")
                || consumers.stream().allMatch(ConsumerDetails::isSettled)) {
            return consumers;
        }
        Map<String, JsonNode> states = snapshotStates();
        return consumers.stream()
                .map(consumer -> new ConsumerDetails(consumer.info(), states.get(consumer.name())))
                .toList();
    }

    /** The server abandons the snapshot when the subscription ends. */
    private Map<String, JsonNode> snapshotStates() {
        Subscription chunks = old.connection().subscribe(old.connection().createInbox());
        try {
            old.call(
                    "STREAM.SNAPSHOT." + stream,
                    ApiClient.object()
                            .put("deliver_subject", chunks.getSubject())
                            .put("chunk_size", CHUNK_BYTES)
                            .put("window_size", CHUNK_BYTES));
            return statesIn(chunks);
        } catch (InterruptedException e) {
            throw Polling.interrupted();
        } finally {
            chunks.unsubscribe();
        }
    }

    private Map<String, JsonNode> statesIn(Subscription chunks) throws InterruptedException {
        Map<String, JsonNode> states = new HashMap<>();
        ArchiveReader archive = new ArchiveReader();
        for (Message chunk = chunks.nextMessage(ApiClient.TIMEOUT);
                chunk != null && chunk.getData().length > 0;
                chunk = chunks.nextMessage(ApiClient.TIMEOUT)) {
            archive.add(chunk.getData(), 0, chunk.getData().length);
            for (ArchiveEntry entry = archive.next(); entry != null; entry = archive.next()) {
                if (entry.isMessage()) {
                    return states;
                }
                JsonNode state = ApiClient.JSON.readTree(entry.payload()).path("state");
                // A cluster member writes neither list, whatever is pending.
                if (state.has("pending") || state.has("redelivered")) {
                    states.put(entry.text().substring(ArchiveEntry.CONSUMERS.length()), state);
                }
            }
            if (chunk.getReplyTo() != null) {
                old.connection().publish(chunk.getReplyTo(), new byte[0]);
            }
        }
        return states;
    }
}
