package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The stream owners through which this server may currently change streams. Owned by the control lane. */
final class StreamOwners {
    /** A copy and its owner. */
    record Held(StreamOwner streamOwner, StreamReplica copy) {

        /** Completes on any lane once all that the copy holds is committed, and no other leader can have acted on this revision before. */
        CompletableFuture<Boolean> committed(long revision) {
            return streamOwner.act(revision, () -> copy.ask(() -> true));
        }
    }

    /** For this long after a leadership transfer, other servers may not know of it yet. */
    private static final Duration NEWS_TIME = Duration.ofSeconds(1);

    private final ClusterContext cluster;
    private final LocalStreamOwner local;
    private final Map<Long, ReplicatedStreamOwner> led = new TreeMap<>();
    private final List<Long> handedOver = new ArrayList<>();

    StreamOwners(ClusterContext cluster) {
        this.cluster = cluster;
        this.local = new LocalStreamOwner(cluster);
    }

    LocalStreamOwner local() {
        return local;
    }

    /** The groups that this server leads, by their ids. */
    Map<Long, ReplicatedStreamOwner> led() {
        return led;
    }

    /** Tracks a group's leadership transfer until shortly after it ends. */
    void trackTransfer(long group, CompletableFuture<?> transfer) {
        handedOver.add(group);
        transfer.whenComplete(
                (done, failure) -> cluster.after(NEWS_TIME, () -> handedOver.remove(Long.valueOf(group))));
    }

    /** Whether this server is transferring a group's leadership, or has just done so. */
    boolean hasHandedOver(long group) {
        return handedOver.contains(group);
    }

    /** The owners that may act on this server's catalog revision. */
    List<StreamOwner> acting() {
        List<StreamOwner> all = new ArrayList<>(led.values());
        all.add(local);
        all.removeIf(streamOwner -> !streamOwner.accepts(cluster.catalog().revision()));
        return all;
    }

    /** The acting owner that an assignment refers to, or null. */
    @Nullable
    StreamOwner of(Assignment assignment) {
        StreamOwner streamOwner = assignment.isReplicated() ? led.get(assignment.group()) : local;
        return streamOwner != null
                        && streamOwner.holds(assignment)
                        && streamOwner.accepts(cluster.catalog().revision())
                ? streamOwner
                : null;
    }

    /** The copy that an assignment refers to, if an acting owner has it. */
    @Nullable
    Held find(StreamKey key, Assignment assignment) {
        StreamOwner streamOwner = of(assignment);
        if (streamOwner != null) {
            for (StreamReplica copy : streamOwner.copiesOf(key)) {
                if (cluster.numberOf(copy) == assignment.copy()) {
                    return new Held(streamOwner, copy);
                }
            }
        }
        return null;
    }

    /** The authoritative copy; fails with 10008 if this server does not lead it. */
    Held require(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Held held = stream == null ? null : find(key, stream.assignment());
        if (held == null) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        return held;
    }

    /** The stream if it runs on this server, or null. */
    @Nullable
    StreamEntry running(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Held held = stream == null ? null : find(key, stream.assignment());
        StreamEntry entry = held == null ? null : held.copy.entry();
        return entry != null && entry.account().find(key.name()) == entry ? entry : null;
    }
}
