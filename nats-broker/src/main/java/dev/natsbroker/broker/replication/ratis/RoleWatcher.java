package dev.natsbroker.broker.replication.ratis;

import java.util.Collection;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** The state machine of Ratis. It has no state, and only passes on who leads. Called by the threads of Ratis. */
final class RoleWatcher extends BaseStateMachine {
    private final Engine engine;

    RoleWatcher(Engine engine) {
        this.engine = engine;
    }

    @Override
    public void notifyLeaderReady() {
        engine.execute(engine.leadership::announce);
    }

    /** At once, before another leader's entries can be committed in the places of unconfirmed blocks. */
    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        engine.seat.events.deposed();
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        engine.execute(engine.succession::advance);
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {}
}
