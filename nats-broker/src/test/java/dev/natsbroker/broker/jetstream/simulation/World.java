package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.jetstream.blob.BlobSizes;
import dev.natsbroker.broker.jetstream.engine.SimulationTrace;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.runtime.ThreadCounts;
import dev.natsbroker.broker.vitals.BadDisks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The time, the chance and the servers of a simulation. Everything that happens is an event in one queue. */
final class World implements ClusterClock {

    private record Event(long atNanos, long number, Runnable task) {}

    final Random random;
    final Random secrets;
    final Map<String, SimulatedServer> servers = new TreeMap<>();
    /** These servers reach each other, and no others. */
    final Set<String> cutOff = new TreeSet<>();

    /** How long a sync takes on the servers with slow disks. */
    final Map<String, Duration> syncTimes = new TreeMap<>();

    /** These servers lose every election, and so lead only by a transfer. */
    final Set<String> outvoted = new TreeSet<>();

    /** These servers can write nothing to their logs. */
    final Set<String> readOnly = new TreeSet<>();

    /** Whether the messages from one server to another are lost, while the two count as connected. */
    BiPredicate<String, String> loses = (from, to) -> false;

    /** These servers have a key from their next start on. */
    final Set<String> encrypting = new TreeSet<>();

    /** These servers compress the sealed segments of compressed streams from their next start on. */
    final Set<String> compressing = new TreeSet<>();

    final List<String> story = new ArrayList<>();
    final List<String> faults = new ArrayList<>();

    /** A server draws from these after how much log it writes a checkpoint. */
    List<Integer> checkpointBytes = List.of(500, 4_000, 100_000);

    /** How many times that much log the groups of a server may have together. */
    int fullGroupsOnDisk;

    /** Gives the number of lanes for each start of a server. */
    IntSupplier lanes;

    /** Whether a leadership transfer fails now and then. */
    boolean failsTransfers = true;

    /** The option of all servers. */
    boolean returnsLeaders = true;

    /** Of the servers that start from now on; null for a random one. */
    @Nullable
    Duration clockErrorAtStart;

    /** The least time that the commit of a block takes. */
    Duration commitDelay = Duration.ZERO;

    /** Added to the time that a call or its response travels. */
    Duration callDelay = Duration.ZERO;

    /** What the log of a leader reports. */
    Duration roundTripBeyondLease = Duration.ZERO;

    /** Runs in the middle of a server's work, for instance at each transition of an operation. */
    Runnable onClockReading = () -> {};

    /** The options of the servers that look for the files of nats-server when they start. */
    final Map<String, BrokerOptions> takingOver = new HashMap<>();

    private final Queue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atNanos).thenComparingLong(Event::number));
    private long now;
    private long count;

    /** Of the servers that start from now on. */
    JetStreamAccountOptions accountLimits = JetStreamAccountOptions.unlimited();

    /** With even seeds, streams keep their subjects and message ids on disk. */
    final DiskIndexOptions indexes;

    /** Of the servers that start from now on; the seed chooses at first. */
    BlobOptions blobs;

    World(long seed) {
        this.blobs = BlobSizes.ofSeed(seed);
        this.indexes = seed % 2 == 0 ? IndexSizes.TINY : IndexSizes.LARGE;
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.secrets = new Random(seed);
        ThreadCounts counts = new ThreadCounts(seed, "lanes");
        this.lanes = () -> counts.nextOr(1);
        // Few runs have more groups than a real server has allowances.
        this.fullGroupsOnDisk = counts.isVaried() ? 2 : Integer.MAX_VALUE;
    }

    @Override
    public long nanoTime() {
        onClockReading.run();
        return now;
    }

    @Override
    public void after(Duration delay, Executor owner, Runnable task) {
        at(now + delay.toNanos(), () -> owner.execute(task));
    }

    void at(long nanos, Runnable task) {
        events.add(new Event(Math.max(now, nanos), count++, task));
    }

    /** A time within about {@code millis}, and now and then much later. */
    long soon(int millis) {
        return now + random.nextLong(millis * (random.nextInt(50) == 0 ? 30_000_000L : 1_000_000L));
    }

    /** Returns whether the condition has come true in time. */
    boolean runUntil(Duration limit, BooleanSupplier condition) {
        long end = now + limit.toNanos();
        while (!condition.getAsBoolean()) {
            if (events.isEmpty() || events.peek().atNanos > end) {
                now = end;
                return false;
            }
            Event next = events.remove();
            now = next.atNanos;
            next.task.run();
        }
        return true;
    }

    void runFor(Duration time) {
        runUntil(time, () -> false);
    }

    boolean connects(SimulatedServer one, SimulatedServer other) {
        return one.isAlive() && other.isAlive() && cutOff.contains(one.name) == cutOff.contains(other.name);
    }

    boolean carries(SimulatedServer from, SimulatedServer to) {
        return connects(from, to) && (from == to || !loses.test(from.name, to.name));
    }

    long syncNanos(SimulatedServer server) {
        return syncTimes.getOrDefault(server.name, Duration.ZERO).toNanos();
    }

    /** Runs the task after one sync of the server's disk, which its vital signs show; at once unless that disk is slow. */
    void afterSync(SimulatedServer server, Runnable task) {
        long nanos = syncNanos(server);
        if (nanos > 0) {
            at(now + nanos, BadDisks.beginSync(server.diskVitals()));
        }
        server.syncedAt = Math.max(server.syncedAt, now + nanos);
        if (server.syncedAt > now) {
            at(server.syncedAt, task);
        } else {
            task.run();
        }
    }

    <T> T any(Collection<T> several) {
        return List.copyOf(several).get(random.nextInt(several.size()));
    }

    void trace(Object... parts) {
        SimulationTrace.print(now, parts);
    }

    void tell(String line) {
        trace(line);
        story.add(now / 1_000_000 + " " + line);
    }
}
