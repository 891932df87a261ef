package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Runs real servers under load and faults, and checks their guarantees. {@code faults.sh} starts it in its own namespaces.
 *
 * <p>One fault is active at a time, except in {@code overlapping}, and most last up to 8 s. The next starts when {@code /healthz} is ok on all
 * servers and each stream has all its replicas. The run fails if that takes three minutes or a server exits by itself. It makes no other assertion
 * about speed.
 *
 * <p>Each server is told that it has eight processors, so that it has several event loops and lanes.
 *
 * <p>To verify each power cut, the script first writes a file without syncing it, and reports whether that file was lost.
 *
 * <p>Each server has one connection of the official Java client. At the end, each replica becomes leader in turn and is read. The workloads, with
 * their highest rate per second:
 *
 * <ul>
 *   <li>a stream on all servers; every second message has an id and is retried until acknowledged (150 new messages).
 *   <li>three keys of a bucket on all servers; compare-and-set writes, and reads by {@code STREAM.MSG.GET} (60 calls).
 *   <li>an R3 work queue with confirmed acks (30 jobs).
 *   <li>an R3 stream that two Spring applications write with {@code publishAsync} and read with batch listeners, in bulk (400 messages).
 * </ul>
 */
public final class FaultRound {
    private static final int SHOWN_MAX = 20;

    private final Plan plan;
    private final Cluster cluster;
    private final Random random;
    private final Tally tally = new Tally();
    private final LedgerLoad ledger;
    private final List<Workload> workloads;

    private FaultRound(Plan plan, Cluster cluster) {
        this.plan = plan;
        this.cluster = cluster;
        this.random = new Random(plan.seed());
        List<Client> clients = cluster.servers().stream()
                .map(server -> Client.of(server, "app"))
                .toList();
        this.ledger = new LedgerLoad(clients, new Padding(plan.payloadBytes()));
        this.workloads = List.of(
                ledger,
                new KeyValueLoad(clients, new Random(plan.seed())),
                new QueueLoad(clients),
                new FeedLoad(clients));
    }

    /** Takes the server launcher, a directory for logs and disks, and the options. Exits with 0 if all guarantees held. */
    public static void main(String[] arguments) throws IOException {
        Plan plan;
        try {
            if (arguments.length < 2 || ProcessHandle.current().pid() != 1) {
                throw new IllegalArgumentException(
                        "A round changes networks and mounts, and needs namespaces of its own: start it by faults.sh");
            }
            plan = Plan.of(List.of(arguments).subList(2, arguments.length));
            plan.requireRoom(Files.getFileStore(Path.of(arguments[1])).getUsableSpace());
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        Progress.say("Round " + plan + " in " + arguments[1]);
        boolean hasPassed = false;
        Cluster cluster = Cluster.start(plan, Path.of(arguments[0]), Path.of(arguments[1]));
        try {
            cluster.awaitHealthy();
            hasPassed = new FaultRound(plan, cluster).run();
        } catch (IOException | RuntimeException e) {
            Progress.say("The round cannot go on:");
            e.printStackTrace(System.out);
        } finally {
            if (!hasPassed) {
                cluster.keepEvidence();
            }
            Progress.say((hasPassed ? "PASSED " : "FAILED ") + plan);
            System.exit(hasPassed ? 0 : 1); // the servers terminate with the first process of their namespace
        }
    }

    private boolean run() throws IOException {
        requireSeveralLanes();
        try {
            inflictFaults();
        } finally {
            tally.report();
        }
        if (plan.faults().contains(Fault.OLD_DISK)) {
            Progress.say("Lines with \"old copy\" in the logs of the servers: " + cluster.countLogged("old copy"));
        }
        workloads.forEach(Workload::stop);
        boolean hasPassed = true;
        for (Workload workload : workloads) {
            List<String> violations = workload.check(workload.stream().awaitWhole(cluster.names()));
            Progress.say(
                    workload.stream().name() + ": " + workload.summary() + "; " + violations.size() + " violations");
            violations.stream().limit(SHOWN_MAX).forEach(violation -> Progress.say("  " + violation));
            hasPassed &= violations.isEmpty();
        }
        cluster.awaitHealthy();
        return hasPassed;
    }

    /** A server gives its lanes to its groups in turn. With JVM options of their own, users may ask for one lane. */
    private void requireSeveralLanes() throws IOException {
        long groups = workloads.stream()
                .map(workload -> workload.stream().group())
                .distinct()
                .count();
        long lanes = Patience.retry("the lanes", cluster.servers().get(0)::lanes);
        Progress.say("The streams are in " + groups + " groups, on servers with " + lanes + " lanes");
        if (Math.min(groups, lanes) < 2 && System.getenv(Server.JAVA_OPTIONS) == null) {
            throw new IOException("All streams are on one lane: check the default number of lanes, and the placement");
        }
    }

    /** Injects every fault once before repeating any. */
    private void inflictFaults() throws IOException {
        List<Fault> deck = new ArrayList<>(plan.faults());
        deck.removeIf(fault -> fault.needsExt4() && !cluster.canLosePower());
        if (deck.isEmpty()) {
            throw new IOException("None of " + plan.faults() + " is possible on this machine: choose other faults");
        }
        recover();
        long end = System.nanoTime() + plan.duration().toNanos();
        for (int turn = 0; System.nanoTime() - end < 0; turn = (turn + 1) % deck.size()) {
            if (turn == 0) {
                Collections.shuffle(deck, random);
            }
            new Saboteur(cluster, ledger, new Random(random.nextLong()), tally).inflict(deck.get(turn));
            recover();
        }
    }

    private void recover() {
        long begin = System.nanoTime();
        cluster.awaitHealthy();
        workloads.forEach(workload -> workload.stream().awaitWhole(cluster.names()));
        ledger.gaps().awaitNext();
        Progress.say("  whole after " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin) + " ms");
        Patience.pause(1_000 + random.nextInt(2_000));
        cluster.awaitHealthy();
    }
}
