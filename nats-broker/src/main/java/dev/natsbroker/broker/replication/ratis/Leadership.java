package dev.natsbroker.broker.replication.ratis;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/** What a replica does while it leads. Owned by the worker; Ratis adds and removes the feeds. */
final class Leadership {
    private static final int QUORUM_TICKS = 15;

    private final Engine engine;
    private final Events events;
    private final List<Feed> feeds = new CopyOnWriteArrayList<>();
    private final AtomicBoolean willTell = new AtomicBoolean();
    private final TellPace tellPace = new TellPace();
    private long calls;

    Leadership(Engine engine) {
        this.engine = engine;
        this.events = engine.seat.events;
    }

    void add(Feed feed) {
        feeds.add(feed);
    }

    void remove(Feed feed) {
        feeds.remove(feed);
    }

    Stream<Feed> voters() {
        return feeds.stream().filter(Feed::isVoter);
    }

    Optional<Feed> voterOn(String server) {
        return voters().filter(feed -> Peers.serverOf(feed.id()).equals(server)).findAny();
    }

    long nextCall() {
        return ++calls;
    }

    /** Tells the owner that it leads, once the first entry of the term is committed. */
    void announce() {
        engine.internals.locked(() -> {
            long term = engine.info().getCurrentTerm();
            if (engine.info().isLeaderReady() && engine.seat.isEligible && !events.leads(term)) {
                events.leading(term);
            }
        });
    }

    /** Straight into the log: Ratis's way for clients knows no terms, and keeps a reply for each request. */
    void propose(long term, byte[] block) {
        long firstIndex = engine.store.outline().last().index() + 1;
        engine.internals.locked(() -> {
            if (events.leads(term) && engine.info().isLeader()) {
                Blocks.split(term, engine.store.outline().last().index() + 1, block)
                        .forEach(engine.store::append);
                events.proposed(engine.store.outline().last());
            }
        });
        long now = System.nanoTime();
        for (Feed feed : feeds) {
            if (isNeededForCommit(feed, now)) {
                feed.sendEntries();
            } else {
                feed.gather(firstIndex, block.length);
            }
        }
        engine.syncer.wake();
        feeds.forEach(Feed::sendIfDue);
        tellSoon();
    }

    /** Whether the leader and the quicker followers are no majority. A wrong guess delays a commit until the next {@link #tell}. */
    private boolean isNeededForCommit(Feed feed, long now) {
        long own = feed.answerNanos(now);
        int quicker = 0;
        for (Feed other : feeds) {
            quicker += other.answerNanos(now) < own ? 1 : 0;
        }
        return 2 * quicker < feeds.size();
    }

    void answered(RaftPeerId follower, Appended answer) {
        for (Feed feed : feeds) {
            if (feed.id().equals(follower)) {
                feed.answered(answer);
            }
        }
    }

    /** This server's own entries are durable, which commits them if followers were quicker or are not needed. For any thread. */
    void synced() {
        boolean isAlone = true;
        boolean isAwaited = false;
        for (Feed feed : feeds) {
            isAlone &= !feed.isVoter();
            isAwaited |= feed.matched() > events.committed();
        }
        if (isAlone || isAwaited) {
            engine.internals.updateCommit();
        }
    }

    /** Lets the followers know of a commit, or of an entry that Ratis has appended. For any thread. */
    void tellSoon() {
        if (willTell.compareAndSet(false, true)) {
            long committed = events.committed();
            engine.schedule(() -> tell(committed), tellPace.nanos());
        }
    }

    private void tell(long committed) {
        willTell.set(false);
        long everywhere = committed;
        boolean hasAdvanced = events.committed() > committed;
        for (Feed feed : feeds) {
            if (!hasAdvanced) {
                feed.sendEntries(); // the log is quiet, or a quick follower has stopped
            }
            if (feed.sendIfDue()) {
                feed.tellCommitted(committed);
            }
            everywhere = Math.min(everywhere, feed.matched());
        }
        engine.store.release(everywhere);
        if (hasAdvanced) {
            tellPace.busy(quickestAnswerNanos());
        } else {
            tellPace.quiet();
        }
        if (events.committed() > committed && !feeds.isEmpty()) {
            tellSoon();
        }
        engine.succession.advance();
    }

    private long quickestAnswerNanos() {
        long now = System.nanoTime();
        long quickest = Long.MAX_VALUE;
        for (Feed feed : feeds) {
            quickest = Math.min(quickest, feed.answerNanos(now));
        }
        return quickest;
    }

    void tick() {
        feeds.forEach(Feed::tick);
        if (engine.info().isLeader()) {
            announce();
            engine.internals.locked(this::checkQuorum);
            engine.oldestCheckpoint =
                    feeds.stream().mapToLong(Feed::checkpoint).reduce(engine.seat.dispensable(), Math::min);
        }
    }

    /** Ratis checks only when nothing else happens, and a minority that answers keeps it busy. */
    private void checkQuorum() {
        RaftConfiguration members = engine.division.getRaftConf();
        if (engine.info().isLeader()
                && !(hearsMost(members.getCurrentPeers()) && hearsMost(members.getPreviousPeers()))) {
            engine.internals.stepDown();
        }
    }

    private boolean hearsMost(Collection<RaftPeer> members) {
        int silent = 0;
        for (Feed feed : feeds) {
            silent += feed.silentTicks() >= QUORUM_TICKS && Peers.idsOf(members).contains(feed.id()) ? 1 : 0;
        }
        return silent == 0 || 2 * silent < members.size();
    }
}
