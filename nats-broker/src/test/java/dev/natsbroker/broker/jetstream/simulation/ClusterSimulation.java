package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Search;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.cluster.ClusterFigures;
import dev.natsbroker.broker.jetstream.engine.Deadline;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.replication.Consensus.Membership;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * One history of three to five servers: a client works while faults happen. When they have ended, the servers have to finish all work by
 * themselves, within the {@link Deadline}. Only then is each replica made leader, and checked.
 */
final class ClusterSimulation {

    private static final int STEPS = 250;
    /** The only server that loses more than single messages, so that this is always a minority. */
    private static final String FRAGILE = "S2";

    final World world;
    final SimulatedClient client;

    private final Map<String, AdversarialGroup> groups = new TreeMap<>();
    private final List<Ledger> ledgers = new ArrayList<>();
    /** Whether disks fail their reads now and then. That has a random source of its own, so that other runs do not depend on it. */
    private final boolean hasReadErrors;

    private final Random readErrors;
    private final int size;
    private final boolean hasBadDisk;

    /** Whether messages are damaged on all servers, each on one of them. The fragile server loses no others then. */
    private final boolean damagesAll;

    private long faults;

    ClusterSimulation(long seed) {
        this(seed, List.of(3, 3, 4, 5));
    }

    /** With one of these numbers of servers. */
    ClusterSimulation(long seed, List<Integer> sizes) {
        this.world = new World(seed);
        this.client = new SimulatedClient(world);
        this.size = world.any(sizes);
        this.hasBadDisk = world.random.nextBoolean();
        this.damagesAll = hasBadDisk && seed % 2 == 0;
        this.hasReadErrors = seed % 3 == 1;
        this.readErrors = new Random(seed);
    }

    /** Starts the servers, and waits until they have found each other. */
    ClusterSimulation found() {
        for (int i = 1; i <= size; i++) {
            start("S" + i, new SimulatedDisk(world.random.nextLong()));
            world.runFor(Duration.ofMillis(world.random.nextInt(world.any(List.of(10, 10, 3_000)))));
        }
        awaitHealth();
        return this;
    }

    /** Returns how many messages were acknowledged. */
    int run() {
        found();
        for (Ledger.Kind kind : Ledger.Kind.values()) {
            ledgers.add(new Ledger(world, client, kind, this::faults));
            ledgers.get(kind.ordinal()).create(3);
        }
        world.runFor(Duration.ofSeconds(2)); // followers begin to answer direct gets
        for (int step = 0; step < STEPS; step++) {
            if (hasReadErrors && readErrors.nextInt(15) == 0) {
                failReadsForAWhile();
            }
            world.any(ledgers).act();
            world.runFor(Duration.ofMillis(world.random.nextInt(world.any(List.of(2, 20, 200)))));
            if (world.random.nextInt(8) == 0) {
                disturb(world.any(world.servers.values()), world.any(ledgers));
            }
        }
        world.servers.values().forEach(server -> server.disk.failWrites(any -> false));
        // Outlasts the publishes that a deposed leader holds, which a step-down of the audit would store.
        world.runFor(Duration.ofSeconds(7));
        world.cutOff.clear();
        awaitProgress();
        ledgers.forEach(this::audit);
        awaitIdleConsumers();
        deleteAll();
        ledgers.forEach(ledger -> ledger.debtors()
                .forEach(server -> world.faults.add(server + " has dropped a direct get of " + ledger.kind)));
        assertNoFaults();
        assertThat(groups.keySet()).filteredOn(name -> name.endsWith("meta")).hasSize(1);
        return ledgers.stream().mapToInt(Ledger::acknowledged).sum();
    }

    private void awaitProgress() {
        Deadline deadline = new Deadline(Deadline.USUAL, world::nanoTime, () -> {
            ledgers.forEach(Ledger::workAfterFaults);
            world.runFor(Duration.ofMillis(400));
        });
        awaitHealth();
        for (Ledger ledger : ledgers) {
            deadline.await(
                    "the leader and the last move of " + ledger.kind,
                    () -> serversOf(ledger).has("leader"));
            ledger.awaitProgress(deadline);
        }
        world.runFor(Duration.ofSeconds(1)); // the last acks arrive before the replicas are compared
    }

    private void awaitIdleConsumers() {
        Deadline deadline = new Deadline(Deadline.USUAL, world::nanoTime, () -> {
            ledgers.forEach(Ledger::finishAll);
            world.runFor(Duration.ofMillis(400));
        });
        ledgers.forEach(ledger -> ledger.awaitIdleConsumer(deadline));
    }

    /** Changes with each start, term and reported failure, and all the time while a leader does not know that it is deposed. */
    long faults() {
        faults += groups.values().stream().anyMatch(AdversarialGroup::hasStaleLeader) ? 1 : 0;
        return faults
                + world.faults.size()
                + groups.values().stream().mapToLong(AdversarialGroup::term).sum();
    }

    /** Reports of the damage that the simulation has done are no faults. */
    void assertNoFaults() {
        assertThat(world.faults)
                .filteredOn(fault -> !hasBadDisk || !fault.startsWith(FRAGILE) || fault.contains("no replica has"))
                .filteredOn(fault -> !hasReadErrors || !isOfReadError(fault))
                .filteredOn(fault -> !damagesAll || !fault.contains("is damaged and is repaired"))
                .isEmpty();
    }

    /** No operation is left, nor files of one. */
    void assertSettles() {
        world.runFor(Duration.ofSeconds(25));
        world.runUntil(Duration.ofSeconds(1), () -> !hasNewTransfer());
        assertThat(world.servers.values())
                .filteredOn(SimulatedServer::isAlive)
                .flatMap(SimulatedServer::operations)
                .isEmpty();
        assertThat(filesOfStreams()).noneMatch(file -> file.contains("waiting") || file.contains("former"));
        assertThat(world.faults).isEmpty();
    }

    /** Leaders return to a restarted server by themselves, so one may have begun just now. */
    private boolean hasNewTransfer() {
        return world.servers.values().stream()
                .filter(SimulatedServer::isAlive)
                .flatMap(server -> server.operations().stream())
                .filter(operation -> operation.kind().equals("leadership transfer"))
                .anyMatch(transfer -> transfer.age() < Duration.ofSeconds(1).toNanos());
    }

    int followerAnswers() {
        return ledgers.stream().mapToInt(Ledger::followerAnswers).sum();
    }

    private void deleteAll() {
        ledgers.forEach(ledger -> client.gather(
                "$JS.API.STREAM.DELETE." + ledger.kind,
                "",
                answer -> answer.payload().matches(".*(success|10059).*")));
        BooleanSupplier isEmpty = () -> world.servers.values().stream().allMatch(server -> server.storedBytes() == 0);
        assertThat(world.runUntil(Duration.ofMinutes(1), isEmpty))
                .as("deleted streams count for nothing")
                .isTrue();
        world.runFor(Duration.ofSeconds(15));
        assertThat(filesOfStreams())
                .as("exports")
                .noneMatch(file -> file.contains("waiting") || file.contains("former"));
    }

    void start(String name, SimulatedDisk disk) {
        world.tell("start " + name);
        faults++;
        SimulatedServer server = new SimulatedServer(world, name, disk);
        world.servers.put(name, server);
        Consensus consensus = new Consensus() {
            @Override
            public ReplicatedLog open(Membership membership, ReplicatedLog.Listener listener) {
                return groupOf(membership)
                        .open(server, membership.initialMembers().keySet(), membership.entryData(), listener);
            }

            @Override
            public boolean continueLog(Membership earlier, Membership next, Role role) {
                if (server.isAlive()) {
                    groupOf(next).continueFrom(groupOf(earlier), name, role);
                }
                return true;
            }

            @Override
            public void close() {}
        };
        try {
            server.start(consensus, size, client::hear);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The log of the group with this id. */
    AdversarialGroup logOf(String id) {
        return groups.entrySet().stream()
                .filter(group -> group.getKey().endsWith("-" + id))
                .findAny()
                .orElseThrow()
                .getValue();
    }

    /** One that continues another group has founders without stores, who do not vote. */
    private AdversarialGroup groupOf(Consensus.Membership membership) {
        return groups.computeIfAbsent(
                membership.group(),
                group -> new AdversarialGroup(
                        world,
                        membership.initialMembers().containsValue("")
                                ? Set.of()
                                : membership.initialMembers().keySet()));
    }

    private void disturb(SimulatedServer server, Ledger ledger) {
        switch (world.random.nextInt(23)) {
            case 0, 1, 2 -> crash(server);
            case 3 ->
                List.copyOf(world.servers.values()).stream()
                        .filter(any -> world.random.nextInt(3) > 0)
                        .forEach(this::crash);
            case 4 -> {
                world.tell("stop " + server.name);
                server.stop();
                restartLater(server, false);
            }
            case 5 -> server.pause(world.random.nextLong(Duration.ofSeconds(4).toNanos()));
            case 6, 7 -> {
                world.tell("cut off " + server.name);
                world.cutOff.add(server.name);
                world.after(
                        Duration.ofMillis(world.random.nextInt(4_000)),
                        Runnable::run,
                        () -> world.cutOff.remove(server.name));
            }
            case 8, 9, 10 -> world.any(groups.values()).endTerm();
            case 11, 12, 20, 21, 22 -> stepDown(ledger, server);
            case 13, 14, 15 ->
                client.order(
                        "STREAM.UPDATE." + ledger.kind,
                        ledger.config(world.random.nextInt(hasBadDisk ? 3 : 1, size + 1)));
            case 16 -> client.order("STREAM.PEER.REMOVE." + ledger.kind, "{'peer':'" + server.name + "'}");
            case 17 -> client.order("STREAM.CANCEL_MOVE." + ledger.kind, "");
            case 18 -> {
                client.order("STREAM.DELETE.passing", "");
                client.order("STREAM.CREATE.passing", "{'name':'passing','num_replicas':3}");
            }
            default -> world.servers.get(FRAGILE).disk.failWrites(file -> hasBadDisk && Damage.isOfReplica(file));
        }
        if (damagesAll && server.isAlive()) {
            int share = server.name.charAt(1) - '1';
            boolean failsReads = server.disk.failAllReads(false);
            new Damage(world, server.disk).toMessages(number -> number % size == share && world.random.nextInt(3) == 0);
            server.disk.failAllReads(failsReads);
        }
    }

    private static boolean isOfReadError(String fault) {
        return fault.matches(
                        "(?s).*(Simulated failure to read|cannot read its files|will retry: .*the store has failed).*")
                && !fault.matches("(?s).*(damaged|lost|\tat ).*");
    }

    /** On any number of servers, as when they share a volume. */
    private void failReadsForAWhile() {
        for (SimulatedServer server : world.servers.values()) {
            if (readErrors.nextBoolean()) {
                world.tell("reads fail on " + server.name);
                server.disk.failAllReads(true);
                world.after(
                        Duration.ofMillis(readErrors.nextInt(2_000)),
                        Runnable::run,
                        () -> server.disk.failAllReads(false));
            }
        }
    }

    /** Of a stream or its consumer, with or without a preferred server. Now and then a server crashes in the middle of it. */
    private void stepDown(Ledger ledger, SimulatedServer preferred) {
        client.order(
                world.random.nextInt(4) == 0
                        ? "CONSUMER.LEADER.STEPDOWN." + ledger.kind + ".c"
                        : "STREAM.LEADER.STEPDOWN." + ledger.kind,
                world.random.nextBoolean() ? "" : "{'placement':{'preferred':'" + preferred.name + "'}}");
        if (world.random.nextInt(4) == 0) {
            world.runFor(Duration.ofMillis(world.random.nextInt(150)));
            crash(world.any(world.servers.values()));
        }
    }

    /** The files and logs of a server that hold this text. */
    List<String> placesOf(String text, String server) {
        Stream<String> files =
                Search.filesWith(text, world.servers.get(server).disk).stream().map(Path::toString);
        Stream<String> logs =
                groups.keySet().stream().filter(name -> groups.get(name).holds(server, text));
        return Stream.concat(files, logs).toList();
    }

    /** Deposes all leaders. */
    void endTerms() {
        groups.values().forEach(AdversarialGroup::endTerm);
    }

    /** The files that the replicas of streams have on all servers, exports included. */
    List<String> filesOfStreams() {
        return world.servers.values().stream()
                .flatMap(server -> server
                        .disk
                        .files(file -> Damage.isOfReplica(file)
                                && file.toString()
                                        .replace('\\', '/')
                                        .matches(".*/(data|data/waiting|former)/\\d+(\\.tmp)?/.*"))
                        .stream()
                        .map(file -> server.name + ':' + file))
                .toList();
    }

    /** At once, or in the middle of what it writes next. */
    void crash(SimulatedServer server) {
        if (server.isAlive()) {
            world.tell("crash " + server.name);
            boolean isPowerCut = world.random.nextBoolean();
            server.disk.takeImageAfter(world.random.nextInt(40), isPowerCut);
            if (world.random.nextBoolean()) {
                server.kill();
            }
            restartLater(server, isPowerCut);
        }
    }

    private void restartLater(SimulatedServer server, boolean isPowerCut) {
        world.after(Duration.ofMillis(world.random.nextInt(2_000)), Runnable::run, () -> {
            if (world.servers.get(server.name) == server) {
                server.kill();
                SimulatedDisk left = server.disk.image(isPowerCut);
                start(server.name, hasBadDisk && server.name.equals(FRAGILE) ? damaged(left) : left);
            }
        });
    }

    private SimulatedDisk damaged(SimulatedDisk disk) {
        if (!damagesAll && world.random.nextInt(4) == 0) {
            return emptyDisk(FRAGILE);
        }
        new Damage(world, disk).toAnyOf(file -> !damagesAll || !Damage.isSegment(file));
        return disk;
    }

    /** The next disk of a server that has lost its logs, too. */
    SimulatedDisk emptyDisk(String server) {
        world.tell("empty disk");
        groups.values().forEach(group -> group.wipe(server));
        return new SimulatedDisk(world.random.nextLong());
    }

    void awaitHealth() {
        for (SimulatedServer server : world.servers.values()) {
            ClusterFigures figures = server.figures();
            for (int i = 0;
                    figures.metaProblem() != null || !figures.streamProblems().isEmpty();
                    i++) {
                assertThat(i)
                        .as("%s stays unwell: %s", server.name, figures.metaProblem() + " " + figures.streamProblems())
                        .isLessThan(120);
                world.runFor(Duration.ofMillis(500));
                figures = server.figures();
            }
        }
    }

    private JsonNode serversOf(Ledger ledger) {
        return client.insist(
                        "STREAM.INFO." + ledger.kind,
                        "",
                        info -> info.path("cluster").has("leader")
                                && !info.path("cluster").has("desired"))
                .path("cluster");
    }

    private void audit(Ledger ledger) {
        List<String> followers = serversOf(ledger).path("replicas").findValuesAsString("name");
        String ofLeader =
                ledger.audit(world.servers.get(serversOf(ledger).path("leader").asString()));
        for (String follower : followers) {
            for (int i = 0; !serversOf(ledger).path("leader").asString().equals(follower); i++) {
                assertThat(i)
                        .as("%s does not take over %s", follower, ledger.kind)
                        .isLessThan(200);
                client.order("STREAM.LEADER.STEPDOWN." + ledger.kind, "{'placement':{'preferred':'" + follower + "'}}");
                world.runFor(Duration.ofMillis(200));
            }
            assertThat(ledger.audit(world.servers.get(follower)))
                    .as("%s on %s", ledger.kind, follower)
                    .isEqualTo(ofLeader);
        }
    }
}
