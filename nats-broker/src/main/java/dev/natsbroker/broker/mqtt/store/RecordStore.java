package dev.natsbroker.broker.mqtt.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The records in the stream of sessions: one for each key, written by compare-and-set. Owned by an event loop. */
public final class RecordStore {

    /** Long enough for every server to see that a record was deleted. */
    private static final String TOMBSTONE_TTL = MqttHeaders.line("Nats-TTL", "1m");

    /** For the headers of a write and of a Direct Get. */
    private static final int HEADER_BYTES = 320;

    private static final Duration REREAD_PAUSE = Duration.ofMillis(250);

    /**
     * One version of a record.
     *
     * @param revision 0 if the key has no message
     * @param json empty if there is no record
     */
    public record Versioned(String key, long revision, String json) {}

    private final MqttLoop loop;
    private final StoreClient store;
    private final String prefix;
    private final Map<String, CompletableFuture<Void>> lastChanges = new HashMap<>();

    RecordStore(MqttLoop loop, StoreClient store, StoreDomain domain) {
        this.loop = loop;
        this.store = store;
        this.prefix = domain.sessionPrefix();
    }

    /** Reads the current version. */
    public CompletableFuture<Versioned> read(String key) {
        return store.last(MqttStreams.SESSIONS, prefix + key)
                .thenApply(found -> found.map(this::versionOf).orElseGet(() -> new Versioned(key, 0, "")));
    }

    /** Reads the JSON of a record from the stream's leader, since a replica may not have it yet; empty if there is none. */
    public CompletableFuture<String> readFromLeader(String key) {
        return store.call("STREAM.MSG.GET." + MqttStreams.SESSIONS, Map.of("last_by_subj", prefix + key))
                .thenApply(response -> new String(
                        Base64.getDecoder().decode(response.at("/message/data").asString("")), UTF_8))
                .exceptionallyCompose(
                        StoreException.on(StoreException.Kind.NOT_FOUND, () -> CompletableFuture.completedFuture("")));
    }

    /** Removes the records whose key has one more token than {@code key}, and that were written before {@code revision}. */
    public CompletableFuture<Void> purgeParts(String key, long revision) {
        return store.call(
                        "STREAM.PURGE." + MqttStreams.SESSIONS, Map.of("filter", prefix + key + ".*", "seq", revision))
                .thenAccept(purged -> {});
    }

    /** Visits the records with a key of one token that were written after {@code revision}, oldest first. */
    public CompletableFuture<Void> scan(long revision, Consumer<Versioned> visitor) {
        // With a filter, the stream would match all its subjects for each page, to count what is left.
        return store.page(MqttStreams.SESSIONS, ">", revision).thenCompose(page -> {
            long last = revision;
            for (MessageSnapshot message : page.messages()) {
                String subject = message.storedSubject();
                if (subject.startsWith(prefix) && subject.indexOf('.', prefix.length()) < 0) {
                    visitor.accept(versionOf(message));
                }
                last = message.storedSequence();
            }
            return page.isLast() ? Stages.done() : scan(last, visitor);
        });
    }

    private Versioned versionOf(MessageSnapshot message) {
        return new Versioned(
                message.storedSubject().substring(prefix.length()), message.storedSequence(), message.text());
    }

    /** Replaces the given revision, and returns the new one; empty JSON deletes the record. Fails with a conflict if it is not the current one. */
    public CompletableFuture<Long> write(String key, long revision, String json) {
        byte[] payload = json.getBytes(UTF_8);
        if (payload.length > bytesMax()) {
            return CompletableFuture.failedFuture(new StoreException(
                    StoreException.Kind.QUOTA,
                    "the session needs " + payload.length + " bytes, but max_payload leaves " + bytesMax()));
        }
        String headers = MqttHeaders.line("Nats-Expected-Last-Subject-Sequence", revision)
                + (json.isEmpty() ? TOMBSTONE_TTL : "");
        return store.store(prefix + key, headers, payload, true)
                .thenApply(StoreClient.Stored::sequence)
                .exceptionallyCompose(
                        StoreException.on(StoreException.Kind.CONFLICT, () -> confirm(key, revision, json)));
    }

    /** Like {@link #write} for a key without a record, whose tombstone may have expired since it was read. */
    public CompletableFuture<Long> create(String key, long revision, String json) {
        CompletableFuture<Long> written = write(key, revision, json);
        return revision == 0
                ? written
                : written.exceptionallyCompose(
                        StoreException.on(StoreException.Kind.CONFLICT, () -> write(key, 0, json)));
    }

    /** Runs this loop's changes of a shared record one after the other; at the same time, all but one would conflict and begin again. */
    public <T> CompletableFuture<T> inTurn(String key, Supplier<CompletableFuture<T>> change) {
        CompletableFuture<T> result =
                lastChanges.getOrDefault(key, Stages.done()).thenCompose(previous -> change.get());
        // A failure is passed on to those that wait, which would otherwise time out one by one.
        CompletableFuture<Void> turn = result.thenAccept(changed -> {});
        lastChanges.put(key, turn);
        return turn.whenComplete((changed, failure) -> lastChanges.remove(key, turn))
                .thenCompose(changed -> result);
    }

    /** Reads a record that is known not to have this revision any more. A slow replica may still show it. */
    private CompletableFuture<Versioned> readReplaced(String key, long revision, long nanosLeft) {
        return read(key).thenCompose(current -> {
            if (current.revision() != revision || nanosLeft <= 0) {
                return CompletableFuture.completedFuture(current);
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            loop.after(REREAD_PAUSE, () -> pause.complete(null));
            return pause.thenCompose(paused -> readReplaced(key, revision, nanosLeft - REREAD_PAUSE.toNanos()));
        });
    }

    /** A write that was sent twice conflicts with itself. */
    private CompletableFuture<Long> confirm(String key, long revision, String json) {
        return readReplaced(key, revision, store.deadlineNanos()).thenApply(current -> {
            if (!current.json().equals(json)) {
                throw new StoreException(StoreException.Kind.CONFLICT, "another server has changed " + prefix + key);
            }
            return current.revision();
        });
    }

    /** The largest record. Another server would close its connection to this one for an oversized message. */
    public int bytesMax() {
        int maxPayload = loop.clients().settings().maxPayload();
        return loop.options().hasOtherServers() ? maxPayload - HEADER_BYTES : Math.max(maxPayload, 1 << 20);
    }
}
