package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.json.JsonName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The periodic announcement of a JetStream server to all others.
 *
 * @param profile what kind of server it is
 * @param bootstrapRecord the cluster that it belongs to; null until it has joined one
 * @param backs without a cluster: the server that it backs for bootstrapping one
 * @param leads the groups whose streams it serves, with their terms
 * @param usage the usage of the streams that it leads; null if unchanged
 * @param presence whether it is staying or leaving
 * @param clockMillis its wall clock time, since 1970; 0 if not reported
 * @param isExtension whether it has joined over a leaf node connection: it leaves the leadership of the meta group to the hub
 * @param replicas its replicas by the names of their groups
 * @param recovery what it knows of rescues and of other clusters
 * @param release its {@link ReleaseNumber}
 * @param haAssets its limit of replicated streams and consumers, and the consumers that it knows
 * @param run its server id, which is new at each start
 * @param vitals the state of its disk and its clock
 * @param hears the servers whose heartbeats it gets
 */
public record Heartbeat(
        ServerProfile profile,
        @JsonName("charter") @Nullable BootstrapRecord bootstrapRecord,
        String backs,
        Map<Long, Long> leads,
        @Nullable List<Usage> usage,
        Presence presence,
        long clockMillis,
        boolean isExtension,
        Map<String, ReplicaProgress> replicas,
        RecoveryStatus recovery,
        int release,
        HaAssets haAssets,
        String run,
        PeerVitals vitals,
        List<String> hears) {

    /** The topic on which heartbeats are broadcast. */
    public static final String TOPIC = "heartbeat";

    /** Whether a server stays. */
    public enum Presence {
        STAYING,
        /** In lame duck mode, about to stop, or out of space: it is given nothing to lead. */
        LEAVING,
        GONE
    }

    /** Rejects an incomplete heartbeat. */
    public Heartbeat {
        Objects.requireNonNull(profile);
        Objects.requireNonNull(backs);
        Objects.requireNonNull(presence);
        leads = SortedMaps.copyOf(leads);
        // The heartbeat of a refused release may lack these, and has to be read to report it.
        replicas = Objects.requireNonNullElse(replicas, Map.of());
        recovery = Objects.requireNonNullElse(recovery, RecoveryStatus.NONE);
        haAssets = Objects.requireNonNullElse(haAssets, HaAssets.NONE);
        hears = Objects.requireNonNullElse(hears, List.of());
        run = Objects.requireNonNullElse(run, "");
        vitals = Objects.requireNonNullElse(vitals, PeerVitals.UNKNOWN);
    }

    /** Whether one of its replicas lacks messages. */
    public boolean isRepairing() {
        return replicas.values().stream()
                .anyMatch(replica -> !replica.incomplete().isEmpty());
    }

    /** The progress of its replica of a group. */
    ReplicaProgress progressOf(String group) {
        return replicas.getOrDefault(group, ReplicaProgress.UNKNOWN);
    }
}
