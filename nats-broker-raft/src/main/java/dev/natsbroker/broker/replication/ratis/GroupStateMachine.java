package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** The state machine of Ratis. It has no state, because the owner reads the committed blocks at its own pace. Called by the threads of Ratis. */
final class GroupStateMachine extends BaseStateMachine {

    private static final CompletableFuture<Message> APPLIED = CompletableFuture.completedFuture(Message.EMPTY);

    private final Events events;
    private final Runnable onInitialized;
    private final Runnable onLeaderReady;

    /** @param onInitialized runs during the start, after Ratis has looked for members in its own storage and before it takes a role */
    GroupStateMachine(Events events, Runnable onInitialized, Runnable onLeaderReady) {
        this.events = events;
        this.onInitialized = onInitialized;
        this.onLeaderReady = onLeaderReady;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        onInitialized.run();
    }

    /** Rejects a write that was proposed in an earlier term, because Ratis's writes carry no term. */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws IOException {
        if (transaction.getClientRequest().getMessage() instanceof Proposals.Write write
                && write.admission().getAsBoolean()) {
            return transaction;
        }
        throw new StateMachineException("The block cannot be appended here", false);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        return APPLIED;
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {}

    @Override
    public void notifyLeaderReady() {
        onLeaderReady.run();
    }

    /** Notifies immediately, before another leader's entries can be committed at the indexes of unconfirmed blocks. */
    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        events.deposed();
    }
}
