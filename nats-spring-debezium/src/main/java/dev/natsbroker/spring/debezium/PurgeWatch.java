package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.debezium.resync.StreamCounts;
import dev.natsbroker.spring.debezium.resync.TableState.Cause;
import dev.natsbroker.spring.debezium.resync.TableState.Sample;
import dev.natsbroker.spring.debezium.resync.TableState.Scope;
import dev.natsbroker.spring.debezium.resync.TableStates;
import io.nats.client.api.StreamInfo;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Notices that a stream which keeps all rows has lost some. Used by the runner's thread; calls block. */
final class PurgeWatch {
    private final Source source;
    private final StoredTable stored;

    PurgeWatch(Source source) {
        this.source = source;
        this.stored = new StoredTable(source.jetStream());
    }

    /** Requests a resync of the tables in each of these streams that was purged. */
    TableStates look(Set<String> streams, TableStates states) {
        Map<String, StreamCounts> counts = new TreeMap<>(states.streams());
        Set<String> purged = new HashSet<>();
        for (String stream : streams) {
            TargetStreams.infoOf(source.jetStream(), stream).ifPresent(info -> {
                counts.put(stream, StreamCounts.of(info));
                purged.addAll(purgedIn(stream, info, states));
            });
        }
        return source.store()
                .tables()
                .update(all -> all.withStreams(counts)
                        .with(
                                purged,
                                (table, state) -> state.withoutSampleKey()
                                        .doubted("its stream was purged", Scope.ALL_ROWS, Cause.GAP)));
    }

    private List<String> purgedIn(String stream, StreamInfo info, TableStates states) {
        Instant now = source.clock().instant();
        StreamCounts before = states.streams().get(stream);
        if (!StreamCounts.keepsRows(info, now)
                || StreamCounts.of(info).removed() == (before == null ? 0 : before.removed())) {
            return List.of();
        }
        boolean isPurged = before != null && before.showPurgeOf(info);
        return states.tables().keySet().stream()
                .filter(table -> {
                    Sample sample = states.of(table).sample();
                    return sample == null
                            ? isPurged
                            : stored.streamsOf(sample.subjects()).contains(stream) && (isPurged || isGone(sample));
                })
                .toList();
    }

    /** New rows can hide a purge in the figures of a stream that keeps only the last change of each. */
    private boolean isGone(Sample sample) {
        ChangeMessage row = ChangeMessage.on(sample.subjects() + "." + sample.key());
        if (sample.key() == null || stored.last(row).isPresent()) {
            return false;
        }
        stored.refresh();
        return stored.last(row).isEmpty();
    }
}
