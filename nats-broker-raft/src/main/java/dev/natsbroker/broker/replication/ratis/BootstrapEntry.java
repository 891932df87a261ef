package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.Consensus.Membership;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.log.LogStore;
import dev.natsbroker.broker.replication.log.Vote;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Begins each founder's log with the entry that a leader of term 1 would write: the founders. Ratis does not count the vote of an empty log, in
 * case it was lost, so a founder that was away from the start could not help to elect a leader. A log that was lost belongs to another member.
 */
final class BootstrapEntry {

    private static final LogPosition FIRST = new LogPosition(1, 0);

    private BootstrapEntry() {}

    /** Does nothing unless the log is a founder's, and empty. Waits for the device. */
    static void write(LogStore store, Membership membership, RaftPeerId self) throws IOException {
        List<RaftPeerId> initialMembers = Peers.initialMembersOf(membership);
        if (store.logIndex().last().equals(LogPosition.START) && initialMembers.contains(self)) {
            store.vote(new Vote(FIRST.term(), ""));
            store.append(Protos.membersEntry(FIRST, initialMembers));
            store.sync();
        }
    }

    /** Whether the replica has neither voted nor heard of a leader. */
    static boolean isUntouched(LogStore store) {
        return store.logIndex().last().equals(FIRST) && store.vote().equals(new Vote(FIRST.term(), ""));
    }
}
