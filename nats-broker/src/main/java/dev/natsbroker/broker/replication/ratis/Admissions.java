package dev.natsbroker.broker.replication.ratis;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.rpc.CallId;

/** Changes the members, one server at a time, so that the majorities before and after overlap. Owned by the worker. */
final class Admissions {
    private static final int ASK_TICKS = 3;

    /** A member is replaced only when it has been silent for so long: otherwise two servers with one name would take turns. */
    private static final int GONE_TICKS = 8;

    private static final int RIVAL_REQUESTS = 10;

    private final Engine engine;
    private final Seat seat;
    private final ClientId client = ClientId.randomId();
    private CompletableFuture<?> change = CompletableFuture.completedFuture(this);
    private long ticks;
    private int rivalRequests;

    Admissions(Engine engine) {
        this.engine = engine;
        this.seat = engine.seat;
    }

    void tick() throws IOException {
        if (mayChange()) {
            removeOne();
        } else if (ticks++ % ASK_TICKS == 0 && engine.leader() == null) {
            engine.wire.askToJoin(); // also as a member: it may have been removed or replaced while it was away
        }
    }

    void asked(RaftPeerId newcomer) throws IOException {
        String server = Peers.serverOf(newcomer);
        Seat.Roster roster = seat.roster;
        if (!mayChange()
                || members().contains(newcomer)
                || !roster.admitted().contains(server)
                || roster.removed().contains(server)) {
            return;
        }
        if (!isAlive(server)) {
            rivalRequests = 0;
            change(Stream.concat(membersWithout(server), Stream.of(newcomer)), "has admitted server '" + server + "'");
        } else if (++rivalRequests >= RIVAL_REQUESTS) {
            seat.warnRarely("refuses a second server named '" + server + "': give each server its own server_name");
        }
    }

    private boolean isAlive(String server) {
        return server.equals(seat.host.name())
                || engine.leadership
                        .voterOn(server)
                        .filter(feed -> feed.silentTicks() < GONE_TICKS)
                        .isPresent();
    }

    private void removeOne() throws IOException {
        Set<String> removed = seat.roster.removed();
        for (String server : removed) {
            if (engine.leadership.voterOn(server).isPresent()) {
                change(membersWithout(server), "has removed server '" + server + "'");
                return;
            }
        }
        if (removed.contains(seat.host.name()) && members().size() > 1) {
            engine.succession.resign(); // the successor removes it
        }
    }

    private boolean mayChange() {
        return engine.info().isLeaderReady() && change.isDone();
    }

    private List<RaftPeerId> members() {
        return Peers.idsOf(engine.division.getRaftConf().getCurrentPeers());
    }

    private Stream<RaftPeerId> membersWithout(String server) {
        return members().stream().filter(id -> !Peers.serverOf(id).equals(server));
    }

    /** A change that fails is asked for again. */
    private void change(Stream<RaftPeerId> members, String news) throws IOException {
        RaftGroupId group = engine.division.getMemberId().getGroupId();
        var request = new SetConfigurationRequest(
                client,
                engine.wire.self(),
                group,
                CallId.getAndIncrement(),
                members.map(Peers::peerOf).toList());
        change = engine.server.setConfigurationAsync(request).thenAccept(reply -> {
            if (reply.isSuccess()) {
                seat.host.log().info(seat.line(news));
            }
        });
    }
}
