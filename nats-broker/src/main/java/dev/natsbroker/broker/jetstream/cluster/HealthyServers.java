package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tells which servers have been healthy for long enough to get their groups back. Every server keeps track, so that a new meta leader knows who
 * has failed before. Owned by the control lane.
 */
final class HealthyServers {
    private static final Duration FIRST_WAIT = Duration.ofSeconds(30);

    /** The longest wait is 32 minutes. */
    private static final int DOUBLINGS_MAX = 6;

    /** A server's failures are forgotten when it has been healthy for this long beyond its wait. */
    private static final Duration PROBATION = Duration.ofMinutes(10);

    private static final class History {
        /** The run that was up at the last review, or null. */
        private @Nullable String run;

        private long healthySince;
        private int failures;

        /** Whether the loss of a group has been counted, so that the same outage does not count again when it ends the run. */
        private boolean isOutageCounted;

        Duration waitTime() {
            return FIRST_WAIT.multipliedBy(1L << Math.min(DOUBLINGS_MAX, Math.max(0, failures - 1)));
        }
    }

    private final ClusterContext cluster;
    private final Map<String, History> servers = new HashMap<>();

    HealthyServers(ClusterContext cluster) {
        this.cluster = cluster;
    }

    /** Called about once a second. */
    void review() {
        Set<String> members = cluster.catalog().serverNames(false);
        servers.keySet().retainAll(members);
        members.forEach(name -> review(name, servers.computeIfAbsent(name, first -> new History())));
    }

    private void review(String name, History history) {
        Heartbeat heard =
                cluster.livePeers().isStaying(name) ? cluster.livePeers().lastOf(name) : null;
        String run = heard == null ? null : heard.run();
        boolean isSameRun = run != null && run.equals(history.run);
        if (history.run != null && !isSameRun && !history.isOutageCounted) {
            history.failures++;
        }
        if (!isSameRun || isHealthy(history)) {
            history.isOutageCounted = false;
        }
        history.run = run;
        if (heard == null
                || !isSameRun
                || heard.isRepairing()
                || cluster.livePeers().isImpaired(name)) {
            history.healthySince = cluster.clusterClock().nanoTime();
        } else if (cluster.clusterClock().hasPassed(history.waitTime().plus(PROBATION), history.healthySince)) {
            history.failures = 0;
        }
    }

    /** A server has not taken over a group; returns how long it waits now. */
    Duration failed(String name) {
        History history = servers.computeIfAbsent(name, first -> new History());
        history.failures++;
        history.healthySince = cluster.clusterClock().nanoTime();
        return history.waitTime();
    }

    /** A group has left its home, as after a pause that is too short for the server to be offline. Counts once for all its groups. */
    void lostGroup(String name) {
        History history = servers.get(name);
        if (history != null && isHealthy(history)) {
            history.failures++;
            history.healthySince = cluster.clusterClock().nanoTime();
            history.isOutageCounted = true;
        }
    }

    private boolean isHealthy(History history) {
        return cluster.clusterClock().hasPassed(history.waitTime(), history.healthySince);
    }

    Set<String> names() {
        return servers.entrySet().stream()
                .filter(each -> isHealthy(each.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
