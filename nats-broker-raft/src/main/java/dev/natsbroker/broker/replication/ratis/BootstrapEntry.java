package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.Consensus.Membership;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.log.LogStore;
import dev.natsbroker.broker.replication.log.Vote;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Starts the log of each initial member with the configuration entry that a leader of term 1 would write. Ratis ignores the vote of an empty
 * log, in case the log was lost, so an initial member that was down from the start could not help to elect a leader. Here a server that loses
 * its log becomes a different member.
 */
final class BootstrapEntry {

    private static final LogPosition FIRST = new LogPosition(1, 0);

    private BootstrapEntry() {}

    /** Does nothing unless the log is empty and belongs to an initial member. Blocks on disk I/O. */
    static void write(LogStore store, Membership membership, RaftPeerId self) throws IOException {
        List<RaftPeerId> initialMembers = Peers.initialMembersOf(membership);
        if (store.logIndex().last().equals(LogPosition.START) && initialMembers.contains(self)) {
            store.vote(new Vote(FIRST.term(), ""));
            store.append(Protos.membersEntry(FIRST, initialMembers));
            store.sync();
        }
    }

    /** Whether the replica has neither voted nor seen a leader. */
    static boolean isUntouched(LogStore store) {
        return store.logIndex().last().equals(FIRST) && store.vote().equals(new Vote(FIRST.term(), ""));
    }
}
