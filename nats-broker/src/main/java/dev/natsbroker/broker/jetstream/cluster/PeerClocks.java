package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Warns of servers whose clocks differ from this one's. Owned by the control lane. */
final class PeerClocks {

    private static final Duration TOLERANCE = Duration.ofSeconds(10);
    /** A delayed heartbeat looks like a clock that is behind, until the next ones arrive. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration WARNING_INTERVAL = Duration.ofHours(1);

    private final BrokerClock clock;
    private final ClusterClock clusterClock;
    private final ServerLog log;
    private final Map<String, Long> differsSince = new HashMap<>();
    private final Map<String, Long> warnedAt = new HashMap<>();

    PeerClocks(BrokerClock clock, ClusterClock clusterClock, ServerLog log) {
        this.clock = clock;
        this.clusterClock = clusterClock;
        this.log = log;
    }

    void heard(String server, Heartbeat heartbeat) {
        Duration ahead = Duration.ofMillis(heartbeat.clockMillis())
                .minusMillis(clock.now().toEpochMilli());
        if (heartbeat.clockMillis() == 0 || ahead.abs().compareTo(TOLERANCE) <= 0) {
            differsSince.remove(server);
        } else if (clusterClock.hasPassed(
                TIMEOUT, differsSince.computeIfAbsent(server, name -> clusterClock.nanoTime()))) {
            warn(server, ahead);
        }
    }

    private void warn(String server, Duration ahead) {
        Long last = warnedAt.get(server);
        if (last == null || clusterClock.hasPassed(WARNING_INTERVAL, last)) {
            warnedAt.put(server, clusterClock.nanoTime());
            log.warn(
                    "JetStream: the clock of server '" + server + "' is "
                            + ahead.abs().plusMillis(500).toSeconds() + " s "
                            + (ahead.isNegative() ? "behind" : "ahead of")
                            + " this server's, so that messages can expire early or late: synchronize the clocks of all servers");
        }
    }
}
