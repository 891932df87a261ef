package dev.natsbroker.bench.faults;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import tools.jackson.databind.JsonNode;

/** Injects one fault, lets it last a few seconds, and reverts it. Owned by the main thread. */
final class Saboteur {
    private static final int NOT_A_MEMBER = 10044;

    /** Faults that may be injected while a server catches up. None of them destroys a replica. */
    private static final List<Fault> SECOND_FAULTS = List.of(
            Fault.KILL_MAJORITY,
            Fault.KILL_ALL,
            Fault.PAUSE,
            Fault.HALVES,
            Fault.ONE_WAY,
            Fault.FULL_DISK,
            Fault.POWER_CUT_ALL);

    /** The bandwidth of a slow link is this multiple of the load's write rate, plus a margin for other traffic. */
    private static final int LINE_FACTOR = 3;

    private static final long LINE_BYTES_MIN = 256 << 10;

    private final Cluster cluster;
    private final Random random;
    private final Server leader;
    /** All servers, in the order in which they are targeted. The leader is first more often than not. */
    private final List<Server> victims;

    private final AckGaps gaps;
    private final long lineBytes;
    private final Tally tally;

    Saboteur(Cluster cluster, LedgerLoad ledger, Random random, Tally tally) {
        this.cluster = cluster;
        this.random = random;
        this.gaps = ledger.gaps();
        this.lineBytes = LINE_BYTES_MIN + LINE_FACTOR * ledger.bytesPerSecond();
        this.tally = tally;
        this.leader = cluster.named(Patience.retry("a leader", ledger.stream()::leader));
        this.victims = new ArrayList<>(cluster.servers());
        Collections.shuffle(victims, random);
        if (random.nextBoolean()) {
            Collections.swap(victims, 0, victims.indexOf(leader));
        }
    }

    void inflict(Fault fault) throws IOException {
        Progress.say(fault + ", while " + leader + " leads");
        tally.count(fault);
        int half = victims.size() / 2;
        List<Server> minority = victims.subList(0, half);
        List<Server> majority = victims.subList(half, victims.size());
        switch (fault) {
            case KILL_LEADER -> killLeader();
            case KILL_MAJORITY -> crash(majority);
            case KILL_ALL -> crash(victims);
            case PAUSE -> pause(minority);
            case HALVES -> part(minority, majority);
            case ONE_WAY -> {
                if (random.nextBoolean()) {
                    silence(minority, majority);
                } else {
                    silence(majority, minority);
                }
            }
            case BRIDGE -> part(minority, majority.subList(1, majority.size()));
            case FULL_DISK -> fillDisk(victims.get(0));
            case HANGING_DISK -> hangDisk();
            case DAMAGED_FILES -> damageFiles(victims.get(0));
            case DAMAGE_EVERYWHERE -> damageEverywhere();
            case EMPTY_DISK -> emptyDisk(victims.get(0));
            case OLD_DISK -> oldDisk(victims.get(0), victims.subList(1, victims.size()));
            case REPLACED_SERVER -> replace(victims.get(0), victims.get(1));
            case ROLLING_RESTART -> restartInTurn();
            case POWER_CUT_ONE -> cutPower(victims.subList(0, 1));
            case POWER_CUT_ALL -> cutPower(victims);
            case SLOW_RETURN -> returnSlowly(victims.get(0), 0);
            case OVERLAPPING -> returnSlowly(victims.get(0), 2);
        }
    }

    /** Lets the fault last from less than an election to many times as long. */
    private void last() {
        Patience.pause(500 + random.nextInt(7_500));
    }

    private static void end(String signal, List<Server> servers) throws IOException {
        Progress.say("  SIG" + signal + " for " + servers);
        Server.signal(signal, servers);
        servers.forEach(Server::awaitEnd);
    }

    private static void start(List<Server> servers) throws IOException {
        for (Server server : servers) {
            server.start();
        }
    }

    private void killLeader() throws IOException {
        gaps.awaitNext();
        end("KILL", List.of(leader));
        last();
        long gap = gaps.awaitNext();
        Progress.say("  no acknowledgement for " + gap + " ms");
        tally.gap(gap);
        leader.start();
    }

    private void crash(List<Server> servers) throws IOException {
        end("KILL", servers);
        last();
        start(servers);
    }

    private void pause(List<Server> servers) throws IOException {
        Progress.say("  SIGSTOP for " + servers);
        Server.signal("STOP", servers);
        last();
        Server.signal("CONT", servers);
    }

    private void part(List<Server> some, List<Server> others) throws IOException {
        cluster.network().drop(others, some);
        silence(some, others);
    }

    private void silence(List<Server> senders, List<Server> receivers) throws IOException {
        Progress.say("  " + senders + " do not reach " + receivers);
        cluster.network().drop(senders, receivers);
        last();
        cluster.network().heal();
    }

    private void fillDisk(Server server) throws IOException {
        Progress.say("  no space on " + server);
        server.volume().fill();
        last();
        server.volume().makeRoom();
    }

    private void hangDisk() throws IOException {
        gaps.awaitNext();
        Progress.say("  the disk of " + leader + " hangs");
        leader.volume().freeze();
        try {
            Patience.pause(4_000);
            last();
        } finally {
            leader.volume().thaw();
        }
        Progress.say("  no acknowledgement for " + gaps.awaitNext() + " ms");
    }

    /** After a clean shutdown the messages are in the stream files; after a kill they are in the log. */
    private void damageFiles(Server server) throws IOException {
        end(random.nextBoolean() ? "KILL" : "TERM", List.of(server));
        FileDamage.inflict(server.volume().store(), random).forEach(damage -> Progress.say("  " + damage));
        server.start();
    }

    /** Each message may be corrupted on only one server for the whole round, because corruption persists until it is read. */
    private void damageEverywhere() throws IOException {
        end(random.nextBoolean() ? "KILL" : "TERM", victims);
        for (Server server : victims) {
            int count = FileDamage.inflictOnMessages(
                    server.volume().store(), number -> number % victims.size() == server.host() - 1, random);
            Progress.say("  " + count + " messages damaged on " + server);
        }
        start(victims);
    }

    /** The server has missed much or all of the data, and catches up over a slow link while further faults are injected. */
    private void returnSlowly(Server server, int furtherFaults) throws IOException {
        end("KILL", List.of(server));
        if (random.nextBoolean()) {
            Progress.say("  " + server + " loses its disk");
            server.volume().empty();
        } else {
            Patience.pause(20_000 + random.nextInt(20_000));
        }
        Progress.say("  " + (lineBytes >> 10) + " KiB a second reach " + server);
        cluster.network().slowDown(server, lineBytes);
        server.start();
        Patience.retry("the start of " + server, () -> server.page("/varz"));
        last();
        List<Fault> possible = SECOND_FAULTS.stream()
                .filter(fault -> !fault.needsExt4() || cluster.canLosePower())
                .toList();
        for (int i = 0; i < furtherFaults; i++) {
            Collections.shuffle(victims, random);
            inflict(possible.get(random.nextInt(possible.size())));
            last();
        }
        last();
        cluster.network().speedUp(server);
    }

    private static void emptyDisk(Server server) throws IOException {
        end("KILL", List.of(server));
        server.volume().empty();
        server.start();
    }

    /** Rolls the server back, so that it loses what it acknowledged since the copy, as after restoring a backup or a machine snapshot. */
    private void oldDisk(Server server, List<Server> others) throws IOException {
        Path copy = server.file("old-store");
        copyStore(server, copy);
        cluster.awaitHealthy();
        gaps.awaitNext();
        Patience.pause(2_000 + random.nextInt(6_000));
        end("KILL", List.of(server));
        Progress.say("  " + server + " gets its old store back");
        server.volume().restore(copy);
        if (random.nextBoolean()) { // then no leader remembers the server's match index
            end("KILL", others);
            start(others);
            others.forEach(other -> Patience.retry("the health of " + other, () -> other.page("/healthz")));
            gaps.awaitNext();
        }
        server.start();
    }

    /** After a pause, the copy is from the middle of a run. After a kill, it misses a whole restart. */
    private void copyStore(Server server, Path copy) throws IOException {
        if (random.nextBoolean()) {
            Progress.say("  SIGSTOP for " + List.of(server));
            Server.signal("STOP", List.of(server));
            server.awaitPause();
            server.volume().copyStore(copy);
            Server.signal("CONT", List.of(server));
        } else {
            end("KILL", List.of(server));
            server.volume().copyStore(copy);
            server.start();
        }
    }

    private static void replace(Server server, Server other) throws IOException {
        String old = server.name();
        end("KILL", List.of(server));
        server.volume().empty();
        server.rename();
        server.start();
        try (Client operator = Client.of(other, "sys")) {
            Patience.retry("the removal of " + old, () -> {
                JsonNode answer = Client.await(operator.ask("SERVER.REMOVE", "{'peer':'" + old + "'}"));
                return Client.errorOf(answer) == NOT_A_MEMBER ? answer : Client.accepted(answer);
            });
        }
    }

    private void restartInTurn() throws IOException {
        for (Server server : victims) {
            end("USR2", List.of(server));
            server.start();
            cluster.awaitHealthy();
        }
    }

    private void cutPower(List<Server> servers) throws IOException {
        end("KILL", servers);
        for (Server server : servers) {
            tally.powerCut(server.cutPower());
        }
        start(servers);
    }
}
