package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.runtime.ServerLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Learns the release of each running server from its heartbeats, opens the {@link PeerGate} for those that this server may replicate with, and
 * reports those that are too old. It never asks the catalog, which says what a server has run once. Owned by the control lane.
 */
public final class PeerReleases {

    /** A refused server makes this one unhealthy, which should end soon after it has stopped. */
    private static final Duration REFUSED_SILENCE_MAX = Duration.ofSeconds(3);

    /** Forgetting an admitted server cuts its logs off, which may work while its heartbeats are late. */
    private static final Duration ADMITTED_SILENCE_MAX = Duration.ofMinutes(1);

    private record Heard(ReleaseNumber release, boolean isGone, long atNanos) {}

    private final PeerGate gate;
    private final ClusterClock clusterClock;
    private final ServerLog log;
    private final SortedMap<String, Heard> servers = new TreeMap<>();
    /** The release with which each server was last heard, however long ago. */
    private final Map<String, ReleaseNumber> reported = new HashMap<>();

    /** Starts with no known servers. */
    public PeerReleases(PeerGate gate, ClusterClock clusterClock, ServerLog log) {
        this.gate = gate;
        this.clusterClock = clusterClock;
        this.log = log;
    }

    /** Records the heartbeat of another server; returns whether this one may work with it. */
    public boolean heard(String server, Heartbeat heartbeat) {
        ReleaseNumber release = new ReleaseNumber(heartbeat.release());
        boolean isGone = heartbeat.presence() == Heartbeat.Presence.GONE;
        Heard before = servers.put(server, new Heard(release, isGone, clusterClock.nanoTime()));
        if (before == null || !before.release.equals(release)) {
            updateGate();
        }
        if (!isGone && !release.equals(reported.put(server, release)) && release.isRefused()) {
            log.error("JetStream: " + new OutdatedServer(server, release).describe());
        }
        return gate.admits(server);
    }

    /**
     * Forgets the servers that have stopped, because they may come back with any release. A server that still has a route is kept: only its
     * heartbeats may be late.
     *
     * @param routed the servers to which this one has routes
     */
    public void review(Set<String> routed) {
        if (servers.entrySet().removeIf(each -> !isRunning(each.getValue()) && !routed.contains(each.getKey()))) {
            updateGate();
        }
    }

    /** Forgets which release was reported for a server that has left for good. */
    public void forget(String server) {
        reported.remove(server);
    }

    private boolean isRunning(Heard heard) {
        Duration silenceMax = heard.release.isRefused() ? REFUSED_SILENCE_MAX : ADMITTED_SILENCE_MAX;
        return !heard.isGone && !clusterClock.hasPassed(clusterClock.scaled(silenceMax), heard.atNanos);
    }

    /** An earlier release still replicates with a server that this one refuses, and would pass this one's log entries on to it. */
    private void updateGate() {
        boolean needsOwn = refusesAny();
        Set<String> admitted = new HashSet<>();
        Set<String> refused = new HashSet<>();
        servers.forEach((name, heard) ->
                (needsOwn && heard.release.isBefore(ReleaseNumber.OWN) ? refused : admitted).add(name));
        gate.update(admitted, refused);
    }

    /** Whether a server of a refused release runs. */
    public boolean refusesAny() {
        return servers.values().stream().anyMatch(heard -> heard.release.isRefused());
    }

    /** The running servers that are older than the previous release, by name. */
    public List<OutdatedServer> outdated() {
        return servers.entrySet().stream()
                .filter(each -> each.getValue().release.isRefused())
                .map(each -> new OutdatedServer(each.getKey(), each.getValue().release))
                .toList();
    }

    /** Why no group may be continued without a majority, or null: the servers that seem to be lost may run, and acknowledge messages. */
    public @Nullable String objectionToRescue() {
        return outdated().stream()
                .findFirst()
                .map(server -> "server '" + server.name() + "' runs release " + server.release()
                        + ", which is too old: upgrade or stop it")
                .orElse(null);
    }
}
