package dev.natsbroker.broker.replication.ratis;

import java.util.Collection;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Decides when a replica stands for election. It counts ticks and not time, so that a process that was paused reads its messages before it
 * gives up on its leader. Owned by the worker.
 */
final class Elections {
    private static final int TIMEOUT_TICKS_MIN = 9;
    private static final int SPREAD_TICKS = 4;

    private final Engine engine;
    private boolean mayLead;
    private int ticksLeft;
    private volatile int silentTicks = TIMEOUT_TICKS_MIN;

    Elections(Engine engine) {
        this.engine = engine;
        boolean isFirst = engine.seat.host.name().equals(engine.seat.membership.firstLeader());
        this.ticksLeft = isFirst ? 0 : TIMEOUT_TICKS_MIN + spread();
    }

    private static int spread() {
        return ThreadLocalRandom.current().nextInt(SPREAD_TICKS);
    }

    boolean mayLead() {
        return mayLead;
    }

    /** For any thread. */
    boolean hearsLeader() {
        return silentTicks < TIMEOUT_TICKS_MIN + SPREAD_TICKS;
    }

    void heardLeader() {
        silentTicks = 0;
        postpone();
    }

    void postpone() {
        ticksLeft = TIMEOUT_TICKS_MIN + spread();
    }

    void tick() {
        int silent = silentTicks;
        silentTicks = hearsLeader() ? silent + 1 : silent;
        if (engine.info().isLeader()) {
            heardLeader();
        } else if (engine.info().isFollower() && ticksLeft > 0) {
            ticksLeft--;
        }
        review(engine.seat.isEligible);
    }

    /** Acts on whether this replica may lead now. */
    void review(boolean isEligible) {
        Collection<RaftPeer> members = engine.division.getRaftConf().getCurrentPeers();
        boolean isAlone = members.size() == 1;
        allow(isEligible
                && Peers.idsOf(members).contains(engine.wire.self())
                && (isAlone || !engine.syncer.isStalled()));
        if (!mayLead && engine.info().isLeader()) {
            engine.succession.resign();
        } else if (mayLead && engine.info().isFollower() && (ticksLeft == 0 || isAlone)) {
            ticksLeft = 1 + spread(); // soon again if it fails: a trial vote disturbs nobody
            engine.internals.stand();
        }
    }

    private void allow(boolean isAllowed) {
        if (isAllowed != mayLead) {
            mayLead = isAllowed;
            engine.internals.allowElections(isAllowed);
            if (engine.info().isCandidate()) { // one that became so while elections were paused would stay so
                engine.internals.stepDown();
            }
        }
    }
}
