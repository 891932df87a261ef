package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;

/** The state machine of Ratis. It has no state, because the owner reads the committed blocks at its own pace. Called by the threads of Ratis. */
final class GroupStateMachine extends BaseStateMachine {

    private static final CompletableFuture<Message> APPLIED = CompletableFuture.completedFuture(Message.EMPTY);

    private final Events events;
    private final Runnable onLeaderReady;

    GroupStateMachine(Events events, Runnable onLeaderReady) {
        this.events = events;
        this.onLeaderReady = onLeaderReady;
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
