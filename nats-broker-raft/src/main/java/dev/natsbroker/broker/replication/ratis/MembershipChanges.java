package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeerId;

/** Has Ratis carry out the membership changes that the owner requests, one server at a time. Owned by the worker. */
final class MembershipChanges {
    private static final int ASK_TENTHS = 3;

    /** A member is replaced only after this much silence; otherwise two servers with the same name would keep replacing each other. */
    private static final int GONE_TENTHS = 8;

    private static final int RIVAL_REQUESTS = 10;

    private final GroupContext group;
    private final RatisServer ratis;
    private final PacketSender wire;
    private final Followers followers;
    private final LeaderRole leaderRole;
    private CompletableFuture<?> change = CompletableFuture.completedFuture(this);
    private long ticks;
    private int rivalRequests;

    MembershipChanges(
            GroupContext group, RatisServer ratis, PacketSender wire, Followers followers, LeaderRole leaderRole) {
        this.group = group;
        this.ratis = ratis;
        this.wire = wire;
        this.followers = followers;
        this.leaderRole = leaderRole;
    }

    void tick(boolean hasLeader) throws IOException {
        if (mayChange()) {
            removeOne();
        } else if (ticks++ % group.timeoutTicks(ASK_TENTHS) == 0 && !hasLeader) {
            wire.askToJoin(); // even as a member: it may have been removed or replaced while it was offline
        }
    }

    void asked(RaftPeerId newcomer) throws IOException {
        String server = Peers.serverOf(newcomer);
        GroupContext.Roster livePeers = group.livePeers;
        if (!mayChange()
                || ratis.members().contains(newcomer)
                || !livePeers.admitted().contains(server)
                || livePeers.removed().contains(server)) {
            return;
        }
        if (!isAlive(server)) {
            rivalRequests = 0;
            change(Stream.concat(membersWithout(server), Stream.of(newcomer)), "has admitted server '" + server + "'");
        } else if (++rivalRequests >= RIVAL_REQUESTS) {
            group.warnRarely("rejects a second server named '" + server + "': give each server its own server_name");
        }
    }

    private boolean isAlive(String server) {
        return server.equals(group.host.name())
                || followers
                        .voterOn(server)
                        .filter(voter -> voter.silentTicks() < group.timeoutTicks(GONE_TENTHS))
                        .isPresent();
    }

    private void removeOne() throws IOException {
        Set<String> removed = group.livePeers.removed();
        for (String server : removed) {
            if (followers.voterOn(server).isPresent()) {
                change(membersWithout(server), "has removed server '" + server + "'");
                return;
            }
        }
        if (removed.contains(group.host.name()) && ratis.members().size() > 1) {
            leaderRole.resign("it is being removed from the group"); // the successor removes it
        }
    }

    /** A change needs a majority of the current members. Without one, it would only leave a joint configuration that cannot be completed. */
    private boolean mayChange() {
        return ratis.info().isLeaderReady()
                && change.isDone()
                && followers.majoritySilentTicks() < group.timeoutTicks(GONE_TENTHS);
    }

    private Stream<RaftPeerId> membersWithout(String server) {
        return ratis.members().stream().filter(id -> !Peers.serverOf(id).equals(server));
    }

    /** A failed change is retried. */
    private void change(Stream<RaftPeerId> members, String news) throws IOException {
        change = ratis.changeMembers(members.toList()).thenRun(() -> group.log(Level.INFO, news));
    }
}
