package dev.natsbroker.broker.replication.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.replication.Consensus.Membership;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Member ids. A member is one incarnation of a server: a server that has lost its log returns as a different member, with no votes or
 * acknowledgements to honor.
 */
final class Peers {
    private static final char SEPARATOR = '/';

    private Peers() {}

    static RaftPeerId idOf(String server, String incarnation) {
        return RaftPeerId.valueOf(server + SEPARATOR + incarnation.replace(SEPARATOR, '-'));
    }

    static String serverOf(RaftPeerId id) {
        String text = id.toString();
        return text.substring(0, Math.max(0, text.lastIndexOf(SEPARATOR)));
    }

    static RaftPeer peerOf(RaftPeerId id) {
        return RaftPeer.newBuilder().setId(id).build();
    }

    static List<RaftPeerId> idsOf(Collection<RaftPeer> peers) {
        return peers.stream().map(RaftPeer::getId).toList();
    }

    static RaftGroupId groupIdOf(Membership membership) {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(membership.group().getBytes(UTF_8)));
    }

    /** In the same order on each server. */
    static List<RaftPeerId> initialMembersOf(Membership membership) {
        return new TreeMap<>(membership.initialMembers())
                .entrySet().stream()
                        .map(initialMember -> idOf(initialMember.getKey(), initialMember.getValue()))
                        .toList();
    }
}
