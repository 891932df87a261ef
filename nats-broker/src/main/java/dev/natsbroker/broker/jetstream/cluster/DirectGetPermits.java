package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.group.FollowerReads;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Notifies this server's replicas of the streams for which the catalog allows direct gets. Owned by the control lane. */
final class DirectGetPermits {

    private record Offered(FollowerReads reads, long copy, JetStreamAccount account) {}

    private final ClusterContext cluster;
    private final Map<Long, Groups.Joined> groups;
    private final Map<StreamKey, Offered> offered = new HashMap<>();

    DirectGetPermits(ClusterContext cluster, Map<Long, Groups.Joined> groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    /** Called when accounts may have been added, removed or replaced. */
    void review() {
        cluster.catalog().streams().stream()
                .filter(stream -> !Objects.equals(wanted(stream), offered.get(stream.key())))
                .forEach(stream -> update(stream.key()));
    }

    void update(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Offered now = stream == null ? null : wanted(stream);
        Offered before = offered.remove(key);
        if (before != null && !before.equals(now)) {
            before.reads.retract(before.copy);
        }
        if (stream != null && now != null) {
            offered.put(key, now);
            now.reads.offer(now.copy, now.account, stream.config());
        }
    }

    private @Nullable Offered wanted(StreamRecord stream) {
        Groups.Joined group = groups.get(stream.assignment().group());
        JetStreamAccount account = cluster.engine().account(stream.account());
        if (group == null
                || account == null
                || !(stream.config().allowDirect() || stream.config().mirrorDirect())) {
            return null;
        }
        return new Offered(group.streams().reads(), stream.assignment().copy(), account);
    }
}
