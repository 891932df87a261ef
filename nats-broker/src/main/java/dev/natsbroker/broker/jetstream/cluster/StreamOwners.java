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

/** The places where this server may change streams now. Owned by the control lane. */
final class StreamOwners {

    /** A copy, and where it is. */
    record Held(StreamOwner home, StreamReplica copy) {

        /** Completes on any lane once all that the copy holds is committed, and no other leader can have acted on this revision before. */
        CompletableFuture<Boolean> committed(long revision) {
            return home.act(revision, () -> copy.ask(() -> true));
        }
    }

    /** For so long after a hand-over the other servers may not have heard of it. */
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

    /** Remembers a hand-over of a group until a moment after its end. */
    void noteHandOver(long group, CompletableFuture<?> handOver) {
        handedOver.add(group);
        handOver.whenComplete((done, failure) ->
                cluster.pace().after(NEWS_TIME, cluster.control(), () -> handedOver.remove(Long.valueOf(group))));
    }

    /** Whether this server is handing a group over, or has just done so. */
    boolean hasHandedOver(long group) {
        return handedOver.contains(group);
    }

    /** Those that may act on the catalog as this server knows it. */
    List<StreamOwner> acting() {
        List<StreamOwner> all = new ArrayList<>(led.values());
        all.add(local);
        all.removeIf(home -> !home.accepts(cluster.catalog().revision()));
        return all;
    }

    /** The one of them that a site names, or null. */
    @Nullable
    StreamOwner of(Assignment site) {
        StreamOwner home = site.isReplicated() ? led.get(site.group()) : local;
        return home != null
                        && home.holds(site)
                        && home.accepts(cluster.catalog().revision())
                ? home
                : null;
    }

    /** The copy that a site names, if it is in one of them. */
    @Nullable
    Held find(StreamKey key, Assignment site) {
        StreamOwner home = of(site);
        if (home != null) {
            for (StreamReplica copy : home.copiesOf(key)) {
                if (cluster.numberOf(copy) == site.copy()) {
                    return new Held(home, copy);
                }
            }
        }
        return null;
    }

    /** The copy that counts; fails with 10008 if this server does not lead it. */
    Held require(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Held held = stream == null ? null : find(key, stream.site());
        if (held == null) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        return held;
    }

    /** The stream if it runs on this server, or null. */
    @Nullable
    StreamEntry running(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Held held = stream == null ? null : find(key, stream.site());
        StreamEntry entry = held == null ? null : held.copy.entry();
        return entry != null && entry.account().find(key.name()) == entry ? entry : null;
    }
}
