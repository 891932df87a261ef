package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.DamagedLogException;
import dev.natsbroker.broker.replication.log.Generations;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Finds old copies of a disk, which have forgotten what they acknowledged and must not vote. Each packet says which {@linkplain Generations
 * generation} its sender has, and which one it remembers of the receiver. Owned by the worker; any thread may send and receive.
 */
final class Witness {
    private static final int BUSY_TICKS = 10;
    private static final int IDLE_TICKS = 600;

    private final Engine engine;
    private final LogStore store;
    private final Generations generations;
    private volatile List<RaftPeerId> members = List.of();
    private long ticks;
    private long advancedTick = -IDLE_TICKS;
    private long advancedIndex;

    Witness(Engine engine) {
        this.engine = engine;
        this.store = engine.store;
        this.generations = store.generations();
    }

    /** Reads the members from Ratis; needed before the first packet. */
    void review() {
        members = Peers.idsOf(engine.division.getRaftConf().getCurrentPeers());
    }

    /** Without a leader the generation stands still: an old copy that runs alone must not catch up with what the others remember. */
    void tick() {
        review();
        ticks++;
        int pause = store.durable() == advancedIndex ? IDLE_TICKS : BUSY_TICKS;
        if (ticks - advancedTick >= pause && engine.leader() != null) {
            advancedTick = ticks;
            advancedIndex = store.durable();
            engine.inBackground(this::advance);
        } else if (ticks % BUSY_TICKS == 0) {
            announce();
        }
    }

    private void advance() throws IOException {
        store.advanceGeneration();
        announce();
    }

    /** Followers send each other nothing else. */
    private void announce() {
        for (RaftPeerId member : members) {
            if (!member.equals(engine.wire.self())) {
                engine.wire.send(Packet.Kind.GENERATION, member, List.of());
            }
        }
    }

    /**
     * The stamp of a packet to {@code member}. With two members an old copy does no harm, because each commit and each election needs the other
     * one. That one could not admit it again either, so it keeps quiet.
     */
    Stamp stampFor(RaftPeerId member) {
        return new Stamp(generations.own(), members.size() > 2 ? generations.of(member.toString()) : 0);
    }

    /** Checks and notes the stamp of a packet, before its content has any effect. */
    void received(RaftPeerId from, Stamp stamp) throws DamagedLogException {
        if (stamp.receiver() > generations.own()) {
            throw new DamagedLogException("the log in " + engine.seat.membership.directory()
                    + " is from an old copy of the disk: it has generation " + generations.own() + ", and server '"
                    + Peers.serverOf(from) + "' has seen " + stamp.receiver());
        }
        if (generations.heard(from.toString(), stamp.sender())) {
            engine.inBackground(store::saveGenerations);
        }
    }
}
