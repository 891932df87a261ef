package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.replica.Replica;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Logs what the streams of a group are missing, and the progress of their repair. Owned by the group's lane, except where noted. */
final class RepairReport {
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A server that has just started considers the others offline until it has their heartbeats. */
    private static final Duration QUIET_AT_START = Duration.ofSeconds(3);

    /** A group may have thousands of streams that wait for the same reason. */
    private static final int WARNINGS_MAX = 10;

    private final ReplicaContext context;
    private final String subject;
    private final Map<Long, String> problems = new ConcurrentHashMap<>();
    private final Map<Long, String> obstacles = new HashMap<>();
    private final Set<Long> untold = new HashSet<>();
    private final long loadedAt;
    private long reportedAt;
    private long fetchedBytes;
    private int warnings;

    RepairReport(ReplicaContext context, String group) {
        this.context = context;
        this.subject = Replica.logPrefix(group);
        this.loadedAt = context.clusterClock().nanoTime();
    }

    /** Why a store is not complete, or null. Callable from any thread. */
    @Nullable
    String problemOf(long number) {
        return problems.get(number);
    }

    /** Logs what a store has found. */
    void findings(GroupStores.Member member) {
        member.store()
                .newlyMended()
                .forEach(line -> context.log().warn(nameOf(member) + "nothing is lost, but: " + line));
        member.store()
                .newDamage()
                .forEach(line -> context.log()
                        .warn(nameOf(member)
                                + "its replica is damaged and is repaired from other servers; check this server's disk: "
                                + line));
    }

    private static String nameOf(GroupStores.Member member) {
        return "JetStream: stream '" + member.copy().account() + " > "
                + member.copy().name() + "': ";
    }

    /** Called when an incomplete store has received {@code bytes}. */
    void progress(GroupStores.Member member, long bytes) {
        if (problems.isEmpty()) {
            reportedAt = context.clusterClock().nanoTime();
        }
        fetchedBytes += bytes;
        if (bytes > 0) {
            obstacles.remove(member.number());
        }
        String denial = obstacles.get(member.number());
        problems.put(
                member.number(),
                "the replica lacks " + member.store().repair().describe()
                        + (denial == null ? ", and is catching up" : ", and waits for " + denial));
    }

    void waits(GroupStores.Member member, String denial) {
        if (!denial.equals(obstacles.put(member.number(), denial))) {
            untold.add(member.number());
        }
        progress(member, 0);
        if (context.clusterClock().hasPassed(QUIET_AT_START, loadedAt)
                && untold.remove(member.number())
                && warnings++ < WARNINGS_MAX) {
            context.log().warn(nameOf(member) + problems.get(member.number()));
        }
    }

    void lost(GroupStores.Member member, String what, boolean isServed) {
        if (!isServed) {
            context.log()
                    .warn(nameOf(member) + "no server that it moves to has " + what
                            + ", so its move has to start again");
            return;
        }
        context.log()
                .error(nameOf(member) + "no replica has " + what + ". It continues with what can be read:"
                        + " look at 'lost' in its info and at its consumers, and restore it from a backup");
    }

    /** Called when a store is complete or was dropped. */
    void ended(long number) {
        untold.remove(number);
        obstacles.remove(number);
        if (problems.remove(number) != null && problems.isEmpty()) {
            context.log().info(subject + "is complete again, after fetching " + kibibytes());
            fetchedBytes = 0;
            warnings = 0;
        }
    }

    /** Logs the progress from time to time. */
    void tick(LongSupplier missingMessages) {
        if (!problems.isEmpty()
                && context.clusterClock().hasPassed(INTERVAL, reportedAt)
                && obstacles.size() < problems.size()) {
            reportedAt = context.clusterClock().nanoTime();
            warnings = 0;
            context.log()
                    .info(subject + "is catching up: it has fetched " + kibibytes() + ", and " + problems.size()
                            + " of its streams lack up to " + missingMessages.getAsLong() + " messages");
        }
    }

    private String kibibytes() {
        return (fetchedBytes + 1023) / 1024 + " KiB";
    }
}
