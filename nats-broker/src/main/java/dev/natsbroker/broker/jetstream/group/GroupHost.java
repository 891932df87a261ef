package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A group's callbacks into its server. Called on the group's lane, except where noted. */
public interface GroupHost {
    /** Called when this server has become the group's leader. */
    void leading(GroupLeader lead);

    /** Called when this server has lost the leadership and the streams have stopped. */
    void deposed();

    /** A stream has stopped because it is damaged, or can run again because it is repaired. */
    void review(StreamReplica copy);

    /** Completes, on any thread, when the in-flight messages from other servers to withdrawn subscriptions have arrived. */
    CompletableFuture<Void> drain();

    /** The names of the group's servers, this one included. */
    Set<String> servers();

    /** Whether the catalog has placed the store with a number once, and does not name it any more. */
    boolean isObsolete(long number);

    /** Whether an operator has removed a server from the cluster. */
    boolean isRemoved(String server);

    /**
     * The stream that the catalog has under the number of a store. Called in the background.
     *
     * @throws dev.natsbroker.broker.jetstream.model.JetStreamException 10008 if this server's catalog is too old to know it
     */
    StreamDefinition definitionOf(long number);

    /** The numbers of the former copies that the store with a number may start from. Called in the background. */
    List<Long> formerCopiesOf(long number);

    /** Whether a step-down has left this copy behind, as far as the catalog knows. */
    boolean isFormer(StreamReplica copy);

    /** The former copies on this server. Thread-safe. */
    FormerCopies formerCopies();

    /** Whether clients depend on the store with a number; they do not on the target of a move. */
    boolean isServed(long number);
}
