package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.disk.DegradedDisk;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.replication.Consensus.Membership;
import dev.natsbroker.broker.replication.EntryData;
import dev.natsbroker.broker.replication.GroupOfLogs;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Replicas that agree by Ratis, on simulated disks and in real time. */
final class TestGroup extends GroupOfLogs<TestMember> {

    private static final Tuning TUNING = new Tuning(Duration.ofMillis(200), 16 << 10, 32 << 10);

    final MemoryNetwork network = new MemoryNetwork();
    private final Map<String, String> initialMembers = new HashMap<>();
    private final Path directory;
    private final Map<String, Duration> electionTimeouts;

    /** Founds a group of the servers {@code s0}, {@code s1} and so on. */
    TestGroup(Path directory, int size) {
        this(directory, size, size);
    }

    /** The same, but only the first servers reach each other. */
    TestGroup(Path directory, int size, int connected) {
        this(directory, size, connected, Map.of());
    }

    /** The same, with other election timeouts for some servers. The map is read whenever a replica is opened. */
    TestGroup(Path directory, int size, int connected, Map<String, Duration> electionTimeouts) {
        this.directory = directory;
        this.electionTimeouts = electionTimeouts;
        isolate(IntStream.range(connected, size).mapToObj(i -> "s" + i).toArray(String[]::new));
        IntStream.range(0, size).forEach(i -> initialMembers.put("s" + i, "store" + i));
        IntStream.range(0, size).forEach(i -> add("s" + i, true));
    }

    @Override
    public TestMember add(String name) {
        return add(name, false);
    }

    private TestMember add(String name, boolean isBootstrapping) {
        TestMember member = new TestMember(name, members.size());
        members.add(member);
        open(member, isBootstrapping);
        return member;
    }

    @Override
    public void wipe(TestMember member) {
        member.log.close();
        member.disk = new SimulatedDisk(members.indexOf(member));
        open(member, false);
    }

    @Override
    public void reopen(TestMember member) {
        member.log.close();
        open(member, false);
    }

    private void open(TestMember member, boolean isBootstrapping) {
        Disk disk = new DegradedDisk(member.disk, member.faults);
        var consensus = new RatisConsensus(
                new Host(member.name, network.endOf(member.name), member, tuningOf(member), disk, member.budgets));
        var membership = new Membership(
                "group", placeOf(member), initialMembers, isBootstrapping, "s0", member.checkpoint, EntryData.NONE);
        member.open(invariants, listener -> {
            try {
                return consensus.open(membership, listener);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private Tuning tuningOf(TestMember member) {
        return TUNING.withElectionTimeout(electionTimeouts.getOrDefault(member.name, TUNING.electionTimeout()));
    }

    Path placeOf(TestMember member) {
        return directory.resolve("member" + members.indexOf(member));
    }

    @Override
    public void isolate(String... servers) {
        network.isolate(servers);
    }

    @Override
    public void await(String what, BooleanSupplier condition) {
        Await.until(() -> what + ":\n" + members, condition);
    }
}
