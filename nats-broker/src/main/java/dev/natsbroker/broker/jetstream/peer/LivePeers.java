package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.jetstream.model.Usage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The JetStream servers from which this one receives heartbeats, itself included. Changed on the control lane; any thread may read. */
public final class LivePeers {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(3);

    /** For this long after a start or an absence, a server may still be applying its logs and compiling its code. */
    private static final Duration WARM_UP = Duration.ofMinutes(1);

    /** A server that is no member is forgotten after this silence. Each that is replaced may have a new name. */
    private static final Duration FORMER_SILENCE = Duration.ofMinutes(10);

    private record Heard(Heartbeat heartbeat, List<Usage> usage, long atNanos) {}

    private final ClusterClock clusterClock;
    private final Map<String, Heard> servers = new ConcurrentHashMap<>();

    private final Map<BootstrapRecord, Long> rescuedAt = new ConcurrentHashMap<>();
    private final Map<String, Long> cameBackAt = new ConcurrentHashMap<>();
    private volatile Set<String> wrongClocks = Set.of();

    private volatile DiskPace diskPace = new DiskPace(0);

    /** Starts with no known servers. */
    public LivePeers(ClusterClock clusterClock) {
        this.clusterClock = clusterClock;
    }

    /** Records the latest heartbeat of a server. */
    public void heard(String server, Heartbeat heartbeat) {
        Heard before = servers.get(server);
        List<Usage> usage = Objects.requireNonNullElse(heartbeat.usage(), before == null ? List.of() : before.usage);
        servers.put(server, new Heard(heartbeat, usage, clusterClock.nanoTime()));
        if (before != null && !(isRecent(before) && before.heartbeat.run().equals(heartbeat.run()))) {
            cameBackAt.put(server, clusterClock.nanoTime());
        }
        diskPace = DiskPace.of(servers.values().stream()
                .filter(this::isRecent)
                .map(each -> each.heartbeat.vitals().syncMillis())
                .toList());
        if (heartbeat.bootstrapRecord() != null) {
            rescuedAt.merge(heartbeat.bootstrapRecord(), heartbeat.recovery().rescuedAt(), Math::max);
        }
    }

    /** Forgets the servers that are not among the {@code members} and have long been silent; returns their names. */
    public List<String> forgetFormer(Set<String> members) {
        List<String> former = servers.keySet().stream()
                .filter(name -> !members.contains(name) && silentNanos(name) > FORMER_SILENCE.toNanos())
                .toList();
        former.forEach(servers::remove);
        former.forEach(cameBackAt::remove);
        return former;
    }

    /** The latest revision of a cluster's catalog at which replicas were abandoned, as reported by any server. */
    public long rescuedAt(BootstrapRecord cluster) {
        return rescuedAt.getOrDefault(cluster, 0L);
    }

    /** The latest heartbeats of the servers that are online, by their names. */
    public SortedMap<String, Heartbeat> online() {
        SortedMap<String, Heartbeat> online = new TreeMap<>();
        servers.forEach((name, heard) -> {
            if (isRecent(heard)) {
                online.put(name, heard.heartbeat);
            }
        });
        return online;
    }

    private boolean isRecent(Heard heard) {
        return heard.heartbeat.presence() != Heartbeat.Presence.GONE
                && !clusterClock.hasPassed(clusterClock.scaled(SILENCE_MAX), heard.atNanos);
    }

    /** Whether a server has sent a heartbeat recently. */
    public boolean isOnline(String server) {
        Heard heard = servers.get(server);
        return heard != null && isRecent(heard);
    }

    /** The time since a server's last heartbeat; 0 if there was none. */
    public long silentNanos(String server) {
        Heard heard = servers.get(server);
        return heard == null ? 0 : clusterClock.nanoTime() - heard.atNanos;
    }

    /** Whether a server has said that it stops, and has not been heard since. */
    public boolean hasStopped(String server) {
        Heartbeat last = lastOf(server);
        return last != null && last.presence() == Heartbeat.Presence.GONE;
    }

    /** Whether another server still heard one after it had become offline here: it runs, and only the link to it has failed. */
    public boolean isHeardByOthers(String server) {
        Heard last = servers.get(server);
        long silenceMax = clusterClock.scaled(SILENCE_MAX).toNanos();
        return servers.values().stream()
                .filter(other -> isRecent(other) && other.heartbeat.hears().contains(server))
                .anyMatch(other -> last == null || other.atNanos - last.atNanos > silenceMax);
    }

    /** Whether a server is online and has not said that it will stop. */
    public boolean isStaying(String server) {
        Heard heard = servers.get(server);
        return heard != null && isRecent(heard) && heard.heartbeat.presence() == Heartbeat.Presence.STAYING;
    }

    /** The progress that a server last reported for its replica of a group. */
    public ReplicaProgress progressOf(String server, String group) {
        Heard heard = servers.get(server);
        return heard == null ? ReplicaProgress.UNKNOWN : heard.heartbeat.progressOf(group);
    }

    /** The last heartbeat of a server, however old; null if it has not been heard since this one started, or is forgotten. */
    public @Nullable Heartbeat lastOf(String server) {
        Heard heard = servers.get(server);
        return heard == null ? null : heard.heartbeat;
    }

    /** The vital signs that a server has last reported. */
    public PeerVitals vitalsOf(String server) {
        Heard heard = servers.get(server);
        return heard == null ? PeerVitals.UNKNOWN : heard.heartbeat.vitals();
    }

    /** Records whose clocks this server finds wrong. */
    public void noteWrongClocks(Set<String> names) {
        wrongClocks = names;
    }

    /** Whether a server's disk is slow or fails, or its clock is wrong. */
    public boolean isImpaired(String server) {
        return vitalsOf(server).isImpaired() || wrongClocks.contains(server);
    }

    /** How slowly the online servers write. */
    public DiskPace diskPace() {
        return diskPace;
    }

    /** Those of these servers that are not impaired; all of them if there is none. */
    public List<String> bestOf(Collection<String> names) {
        List<String> well = names.stream().filter(name -> !isImpaired(name)).toList();
        return well.isEmpty() ? List.copyOf(names) : well;
    }

    /** Those of these servers that have not come back lately; if all have, the first to have done so. */
    public List<String> warmestOf(List<String> names) {
        long now = clusterClock.nanoTime();
        long longest =
                names.stream().mapToLong(name -> warmUpNanos(name, now)).max().orElse(0);
        return names.stream().filter(name -> warmUpNanos(name, now) == longest).toList();
    }

    private long warmUpNanos(String server, long now) {
        Long since = cameBackAt.get(server);
        return since == null ? WARM_UP.toNanos() : Math.min(WARM_UP.toNanos(), now - since);
    }

    /** The server that serves a group, or null. */
    public @Nullable String leaderOf(long group) {
        String leader = null;
        long latest = -1;
        for (Map.Entry<String, Heard> each : servers.entrySet()) {
            long term = each.getValue().heartbeat.leads().getOrDefault(group, -1L);
            if (term > latest && isRecent(each.getValue())) {
                leader = each.getKey();
                latest = term;
            }
        }
        return leader;
    }

    /** The usage reported by the online servers. */
    public List<Usage> usage() {
        return servers.values().stream()
                .filter(this::isRecent)
                .flatMap(heard -> heard.usage.stream())
                .toList();
    }

    /** How many replicated consumers a server holds, by the reports of their leaders. */
    public int replicatedConsumersOn(String server) {
        return online().values().stream()
                .mapToInt(heartbeat -> heartbeat.haAssets().ledConsumers().getOrDefault(server, 0))
                .sum();
    }

    /** Whether a server that holds so many replicated streams may get one more replicated stream or consumer. */
    public boolean hasPlaceForHaAsset(String server, int replicatedStreams) {
        Heartbeat last = lastOf(server);
        int max = last == null ? 0 : last.haAssets().max();
        return max == 0 || replicatedStreams + replicatedConsumersOn(server) < max;
    }

    /** Whether a server that is online takes over the store of nats-server. */
    public boolean isAnyTakingOver() {
        for (Heard heard : servers.values()) {
            if (heard.heartbeat.recovery().takeover() != TakeoverPhase.NONE && isRecent(heard)) {
                return true;
            }
        }
        return false;
    }
}
