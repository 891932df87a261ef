package dev.natsbroker.broker.monitoring.findings;

import dev.natsbroker.broker.jetstream.info.PeerInfo;
import java.time.Duration;

/** Checks the replicas of a stream that this server leads. */
record ReplicaChecks(Inspection inspection, Affected stream) {
    /** Under load, replicas are always a little behind. */
    private static final long REPLICA_LAG_MAX = 1_000;

    private static final Duration SILENCE = Duration.ofSeconds(30);

    static Finding lagging(Affected stream, String server) {
        return stream.part(server)
                .warning(FindingKind.REPLICA_LAGGING, "has a lagging replica on " + server)
                .remedy("If it does not catch up, check the findings, the disk and the network of " + server
                        + ". Do not restart another server until the replica has caught up.");
    }

    void run(LedStream led) {
        led.replicas().forEach(this::replica);
    }

    private void replica(PeerInfo replica) {
        boolean isBehind = replica.lag() > REPLICA_LAG_MAX || replica.activeNanos() > SILENCE.toNanos();
        if (isBehind && !replica.current() && !replica.offline()) {
            inspection.add(lagging(stream, replica.name())
                    .because("The replica is " + Phrases.number(replica.lag())
                            + " log entries behind, and last responded "
                            + Phrases.time(Duration.ofNanos(replica.activeNanos())) + " ago."));
        }
    }
}
