package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.api.archive.ArchiveEntry;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.info.StreamState;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.json.GoJson;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A stream as it was at the start of a snapshot, and its messages in batches. Made and read on the stream's lane. */
final class SnapshotSource {
    private static final int BYTES = 256 << 10;

    final StreamConfig config;
    final StreamState state;
    private final Map<String, ConsumerArchive> consumers = new LinkedHashMap<>();
    private final long epochNanos;
    private final StoredMessage message = new StoredMessage();
    private long next;

    SnapshotSource(StreamConsumers stream, boolean withConsumers) {
        this.config = stream.stream().config();
        this.state = StreamInfos.state(stream);
        this.epochNanos = stream.stream().services().clock().epochNanos();
        this.next = state.firstSeq();
        // Mirrors and sources recreate their direct consumers, and no server restores one.
        stream.all().stream()
                .filter(consumer -> withConsumers && !consumer.config().direct())
                .forEach(consumer -> consumers.put(consumer.name(), consumer.archive()));
    }

    /** The first entries of the archive. They are expensive to serialize, so do not call this on the stream's lane. */
    List<ArchiveEntry> files() {
        List<ArchiveEntry> files = new ArrayList<>();
        // nats-server reads as many consumers as the state counts.
        files.add(ArchiveEntry.file(
                ArchiveEntry.STATE, epochNanos, GoJson.compact(state.withConsumers(consumers.size()))));
        consumers.forEach((name, archive) ->
                files.add(ArchiveEntry.file(ArchiveEntry.CONSUMERS + name, epochNanos, archive.toBytes())));
        return files;
    }

    /** The next messages; none at the end. */
    List<ArchiveEntry> read(StreamStore store) {
        List<ArchiveEntry> entries = new ArrayList<>();
        long last = state.lastSeq();
        int bytes = 0;
        while (bytes < BYTES && next <= last) {
            long sequence = store.nextMatching(SubjectFilter.ALL, next);
            if (sequence == 0 || sequence > last) {
                next = last + 1;
                break;
            }
            next = sequence + 1;
            if (store.read(sequence, message)) {
                ArchiveEntry entry = copy();
                entries.add(entry);
                bytes += entry.name().length + entry.headers().length + entry.payload().length;
            }
        }
        return entries;
    }

    private ArchiveEntry copy() {
        byte[] bytes = message.buffer();
        int payload = message.payloadOffset();
        return new ArchiveEntry(
                Arrays.copyOfRange(bytes, message.subjectOffset(), message.subjectOffset() + message.subjectLength()),
                message.timeNanos(),
                message.sequence(),
                Arrays.copyOfRange(bytes, message.headersOffset(), payload),
                Arrays.copyOfRange(bytes, payload, payload + message.payloadLength()));
    }
}
