package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.DamagedLogException;
import dev.natsbroker.broker.replication.log.Generations;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Detects replicas that run on an old copy of their disk, which have lost acknowledged data and must not vote. Each packet carries the
 * {@linkplain Generations generation} of its sender, and the last one that the sender has seen from the receiver. Owned by the worker; any
 * thread may send and receive.
 */
final class RollbackDetector {
    private static final int BUSY_TICKS = 10;
    private static final int IDLE_TICKS = 600;
    private static final int PAUSE_PER_SYNC = 5;

    /** How long a starting replica waits to hear from all members before it takes part in an election anyway. */
    private static final int HEARING_TENTHS = 10;

    private final GroupContext group;
    private final NodeTasks tasks;
    private final RaftPeerId self;
    private final Consumer<RaftPeerId> stampSender;
    private final Runnable onFirstContact;
    private final LogStore store;
    private final Generations generations;
    private volatile List<RaftPeerId> members = List.of();
    private final Set<RaftPeerId> heard = ConcurrentHashMap.newKeySet();
    private volatile long ticks;
    private long advancedTick = -IDLE_TICKS;
    private long advancedIndex;
    private boolean isAdvancing;

    /**
     * @param stampSender sends a member a packet without content
     * @param onFirstContact is notified when {@link #hasHeardMembers} may have changed
     */
    RollbackDetector(
            GroupContext group,
            NodeTasks tasks,
            LogStore store,
            RaftPeerId self,
            Consumer<RaftPeerId> stampSender,
            Runnable onFirstContact) {
        this.group = group;
        this.tasks = tasks;
        this.store = store;
        this.self = self;
        this.stampSender = stampSender;
        this.onFirstContact = onFirstContact;
        this.generations = store.generations();
    }

    /** Must be called before the first packet. */
    void members(List<RaftPeerId> present) {
        members = present;
    }

    /** Without a leader the generation does not advance: an old copy that runs alone must not catch up with what the others remember. */
    void tick(boolean hasLeader) {
        long tick = ticks;
        ticks = tick + 1;
        int pause = store.durable() == advancedIndex ? IDLE_TICKS : BUSY_TICKS;
        if (tick - advancedTick >= pause && hasLeader && !isAdvancing) {
            isAdvancing = true;
            advancedTick = tick;
            advancedIndex = store.durable();
            tasks.inBackground(this::advance);
        } else if (tick % BUSY_TICKS == 0) {
            announce();
        }
    }

    private void advance() throws IOException {
        store.advanceGeneration();
        tasks.execute(this::advanced);
    }

    /** Votes and reads of old entries wait for this sync, so a slow one is followed by a longer pause. */
    private void advanced() {
        isAdvancing = false;
        advancedTick += PAUSE_PER_SYNC * (ticks - 1 - advancedTick);
        announce();
    }

    /** Followers exchange no other packets. */
    private void announce() {
        members.forEach(this::tell);
    }

    /** Sends a member nothing but a stamp. */
    void tell(RaftPeerId member) {
        if (members.contains(member) && !member.equals(self)) {
            stampSender.accept(member);
        }
    }

    /**
     * Whether all members have been heard from, or the wait has timed out. Until then the replica must not vote: a member that can detect the
     * rollback must not be overtaken by one that cannot.
     */
    boolean hasHeardMembers() {
        return ticks > group.timeoutTicks(HEARING_TENTHS)
                || members.stream().allMatch(member -> heard.contains(member) || member.equals(self));
    }

    /**
     * The stamp of a packet to {@code member}. With two members an old copy does no harm, because each commit and each election needs the
     * other member. That member could not readmit it either, so it does not report the rollback.
     */
    GenerationStamp stampFor(RaftPeerId member) {
        return new GenerationStamp(generations.own(), members.size() > 2 ? generations.of(member.toString()) : 0);
    }

    /** Checks and records the stamp of a packet, before its content has any effect. */
    void received(RaftPeerId from, GenerationStamp stamp) throws DamagedLogException {
        if (stamp.receiver() > generations.own()) {
            throw new DamagedLogException("the log in " + group.membership.directory()
                    + " is from an old copy of the disk: it has generation " + generations.own() + ", and server '"
                    + Peers.serverOf(from) + "' has seen " + stamp.receiver());
        }
        if (ticks <= group.timeoutTicks(HEARING_TENTHS) && heard.add(from)) {
            onFirstContact.run();
        }
        if (members.size() == 2 && stamp.sender() < generations.of(from.toString())) {
            // A copy that has caught up must not be reported as rolled back when a third member joins.
            generations.forget(from.toString());
        }
        if (generations.heard(from.toString(), stamp.sender())) {
            tasks.inBackground(store::saveGenerations);
        }
    }
}
