package dev.natsbroker.broker.monitoring.vitals;

import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.VitalSigns;
import dev.natsbroker.broker.monitoring.vitals.Symptom.Kind;
import dev.natsbroker.broker.vitals.ClockOffsets;
import dev.natsbroker.broker.vitals.DiskVitals;
import dev.natsbroker.broker.vitals.HeapUse;
import dev.natsbroker.broker.vitals.LinkLosses;
import dev.natsbroker.broker.vitals.SyncTimes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Checks the disk, the links, the clocks and the heap of a server. Thread-safe. */
public record VitalChecks(BrokerView view) {
    /** Far beyond the syncs that a cluster works with. */
    private static final Duration HUNG = Duration.ofSeconds(30);

    /** What is wrong now. */
    public List<Symptom> symptoms() {
        VitalSigns signs = new VitalSigns(view);
        List<Symptom> found = new ArrayList<>();
        Optional.ofNullable(signs.disk()).flatMap(this::disk).ifPresent(found::add);
        Optional.ofNullable(signs.disk())
                .map(disk -> disk.undeleted().error())
                .map(this::undeleted)
                .ifPresent(found::add);
        signs.lostLinks().stream()
                .filter(LinkLosses.Lost::isFlapping)
                .map(this::flapping)
                .forEach(found::add);
        ClockOffsets clocks = Objects.requireNonNullElse(signs.clocks(), ClockOffsets.NONE);
        clocks.wrong().forEach((server, offset) -> found.add(wrongClock(server, offset, clocks.hasMajority())));
        if (view.heapUse().isFull()) {
            found.add(fullHeap(view.heapUse()));
        }
        return found;
    }

    private Optional<Symptom> disk(DiskVitals disk) {
        String error = disk.writeError();
        Duration running = disk.syncs().running();
        if (error != null) {
            return Optional.of(failingDisk("cannot be written", "Test writes fail: " + error + '.'));
        }
        if (running.compareTo(HUNG) >= 0) {
            return Optional.of(
                    failingDisk("does not respond", "An fsync has been running for " + running.toSeconds() + " s."));
        }
        return disk.syncs().isSlow() ? Optional.of(slowDisk(disk.syncs())) : Optional.empty();
    }

    private Symptom failingDisk(String what, String cause) {
        return new Symptom(
                Kind.DISK_FAILING,
                true,
                view.serverName(),
                "The disk of " + view.serverName() + ' ' + what,
                cause,
                "Check that the volume is attached and writable, and read the kernel's log. The server keeps trying.");
    }

    private Symptom undeleted(String error) {
        return new Symptom(
                Kind.DISK_FAILING,
                false,
                view.serverName(),
                "undeleted",
                "Server " + view.serverName() + " cannot delete files",
                "Obsolete files still use disk space, and may contain deleted or erased messages. The first is " + error
                        + '.',
                "Check the files' owner, permissions and attributes, and whether another program has them open. The server keeps trying.",
                null);
    }

    private Symptom slowDisk(SyncTimes syncs) {
        return new Symptom(
                Kind.DISK_SLOW,
                false,
                view.serverName(),
                "The disk of " + view.serverName() + " is slow",
                "Most recent fsyncs have taken " + SyncTimes.SLOW.toMillis() + " ms or more. The latest took up to "
                        + syncs.recent().toMillis() + " ms.",
                "Check whether the volume is throttled, failing or shared with other work. Raise its IOPS, or use a faster volume.");
    }

    /** Leaf nodes are often on networks that nobody can mend at night. */
    private Symptom flapping(LinkLosses.Lost link) {
        boolean isLeaf = link.kind() == LinkLosses.Kind.LEAFNODE;
        return new Symptom(
                Kind.LINK_FLAPPING,
                !isLeaf,
                view.serverName(),
                link.kind().label() + ' ' + link.server(),
                "The " + (isLeaf ? "leaf node connection" : link.kind().label()) + " between " + view.serverName()
                        + " and " + link.server() + " keeps breaking",
                "The connection was lost " + link.count()
                        + " times while both servers were running, and messages in transit were lost. The last reason was: "
                        + link.reason() + '.',
                "Check the network between the two servers, and the timeouts of firewalls, proxies and load balancers.",
                view.now().minus(link.ago()));
    }

    private static Symptom wrongClock(String server, Duration offset, boolean hasMajority) {
        return new Symptom(
                Kind.CLOCK_WRONG,
                !hasMajority,
                server,
                "The clock of " + server + " is " + ClockOffsets.text(offset) + " the cluster's",
                hasMajority
                        ? "JetStream uses the time of the majority, and prefers other servers as leaders."
                                + " Certificates and JWTs still expire by the wrong clock on that server."
                        : "No majority of the servers agrees on the time, so it is unknown which clock is correct."
                                + " Messages can expire at the wrong time.",
                "Synchronize the clocks of all servers, for example with NTP. No restart is needed.");
    }

    private Symptom fullHeap(HeapUse heap) {
        return new Symptom(
                Kind.HEAP_FULL,
                false,
                view.serverName(),
                "Server " + view.serverName() + " is short of heap",
                "After garbage collections, " + (heap.liveBytes() >> 20) + " of " + (heap.maxBytes() >> 20)
                        + " MiB are still in use.",
                "Give the server more memory (-Xmx), or lower max_memory_store."
                        + " If the server is embedded, also check the application's own heap use.");
    }
}
