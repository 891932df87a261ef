package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.replication.CommittedBlocks;
import dev.natsbroker.broker.replication.CompactedException;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.replication.EntryData;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A replicated log that keeps the promises of its port and no more. It commits late, ends terms at any moment, commits any prefix of what was on its
 * way then, tells a leader late that it is none, and forgets all that a checkpoint allows.
 */
final class AdversarialGroup {

    /** For so long after a commit no other server leads. */
    static final Duration LEASE = Duration.ofMillis(250);

    /** @param block null for the entry that begins a term */
    private record Entry(long term, byte @Nullable [] block) {}

    /** What a server's disk has of the log: the entries after {@code forgotten} up to {@code last}. */
    private static final class Stored {
        private long forgotten = -1;

        /** Forgotten entries stay in the files up to here, as they do in a tail and in spares. */
        private long erased = -1;

        private long last = -1;
    }

    private final World world;
    private final Set<String> voters;
    private final List<Entry> committed = new ArrayList<>();
    private final Deque<byte[]> proposed = new ArrayDeque<>();

    /** When each of those is on the disks of the leader and of a majority. */
    private final Deque<Long> syncedAt = new ArrayDeque<>();

    private final Map<String, Stored> disks = new HashMap<>();
    private final Map<String, Member> members = new TreeMap<>();
    /** Those that have lost their logs: they count among the voters, but do not vote before a leader has admitted them. */
    private final Set<String> unadmitted = new TreeSet<>();

    private @Nullable Member leader;
    private long term;
    private long committedAt;
    private long proposedAt;
    private long termEndedAt;
    private long allDeposedAt = -1;

    AdversarialGroup(World world, Set<String> initialMembers) {
        this.world = world;
        this.voters = new TreeSet<>(initialMembers);
        tick();
    }

    ReplicatedLog open(
            SimulatedServer server, Set<String> initialMembers, EntryData entryData, ReplicatedLog.Listener listener) {
        Stored stored = disks.computeIfAbsent(server.name, name -> new Stored());
        Member member = new Member(server, listener, stored, new OfferedEntries(entryData));
        member.admitted = initialMembers;
        members.put(server.name, member);
        return member;
    }

    /** Whether the files of a server's log may hold this text. */
    boolean holds(String server, String text) {
        Stored stored = disks.getOrDefault(server, new Stored());
        return committed.subList((int) stored.erased + 1, (int) stored.last + 1).stream()
                .anyMatch(entry ->
                        entry.block != null && new String(entry.block, StandardCharsets.ISO_8859_1).contains(text));
    }

    void wipe(String server) {
        disks.remove(server);
        unadmitted.add(server);
    }

    /** See {@link Consensus#continueLog}; this group has no voters before. A newcomer gets the entries from the leader. */
    void continueFrom(AdversarialGroup earlier, String server, Consensus.Role role) {
        boolean isVoter = earlier.voters.contains(server) && !earlier.unadmitted.contains(server);
        if (role == Consensus.Role.SOLE_MEMBER || role == Consensus.Role.SOLE_MEMBER_IF_VOTER && isVoter) {
            Stored stored = earlier.disks.get(server);
            committed.clear();
            committed.addAll(earlier.committed.subList(0, (int) stored.last + 1));
            term = earlier.term + 1;
            voters.add(server);
            unadmitted.remove(server);
            disks.put(server, new Stored());
            disks.get(server).forgotten = stored.forgotten;
            disks.get(server).last = stored.last;
        }
    }

    private void tick() {
        world.at(world.nanoTime() + world.random.nextLong(300_000_000), this::tick);
        if (leader != null && !(leader.isEligible && hasQuorum(leader)) && world.random.nextInt(3) == 0) {
            endTerm();
        }
        List<Member> candidates = members.values().stream()
                .filter(this::mayLead)
                .filter(this::hasSyncedElection)
                .filter(member -> !world.outvoted.contains(member.server.name))
                .toList();
        if (leader == null && !candidates.isEmpty() && world.hasPassed(LEASE, committedAt)) {
            elect(world.any(candidates));
        }
        commitNext();
        members.values().forEach(this::inform);
    }

    private boolean mayLead(Member member) {
        return member.isEligible
                && !member.believesItLeads
                && voters.contains(member.server.name)
                && !unadmitted.contains(member.server.name)
                && member.stored.last == last()
                && hasQuorum(member);
    }

    /** Its vote, those of the others, and the entry that begins its term. */
    private boolean hasSyncedElection(Member member) {
        long nanos = commitNanos(member);
        return nanos == 0 || world.nanoTime() - termEndedAt >= 3 * nanos;
    }

    private long commitNanos(Member from) {
        long ofMajority = quorumOf(from).stream()
                .mapToLong(member -> world.syncNanos(member.server))
                .sorted()
                .limit(voters.size() / 2 + 1)
                .max()
                .orElse(0);
        return Math.max(world.syncNanos(from.server), ofMajority);
    }

    private void sync(Member from) {
        long nanos = commitNanos(from);
        syncedAt.add(proposedAt + nanos);
        quorumOf(from).stream()
                .filter(member -> world.syncNanos(member.server) > 0)
                .forEach(member -> world.afterSync(member.server, this::commitNext));
    }

    private long last() {
        return committed.size() - 1L;
    }

    private boolean reaches(Member one, Member other) {
        return one.isAwake()
                && other.isAwake()
                && world.carries(one.server, other.server)
                && world.carries(other.server, one.server);
    }

    private List<Member> quorumOf(Member member) {
        return members.values().stream()
                .filter(other -> voters.contains(other.server.name)
                        && !unadmitted.contains(other.server.name)
                        && reaches(member, other))
                .toList();
    }

    private boolean hasQuorum(Member member) {
        return quorumOf(member).size() > voters.size() / 2;
    }

    /** Appends if a majority can take the entry: one that waits for a checkpoint cannot. */
    private boolean append(Member from, byte @Nullable [] block) {
        List<Member> able = quorumOf(from).stream()
                .filter(other -> other.stored.last >= from.stored.forgotten)
                .toList();
        if (able.size() <= voters.size() / 2) {
            quorumOf(from).stream()
                    .filter(other -> !able.contains(other))
                    .forEach(other -> other.askForCheckpoint(from.stored.forgotten));
            return false;
        }
        committed.add(new Entry(term, block));
        from.stored.last = last();
        committedAt = world.nanoTime();
        world.trace(from.server.name, "commits in term", term, "index", last());
        able.forEach(other -> other.stored.last = last());
        return true;
    }

    private void elect(Member member) {
        term++;
        if (append(member, null)) {
            leader = member;
            member.believesItLeads = true;
            member.known = last();
            member.listener.leading(term, last());
        }
    }

    void endTerm() {
        endTerm(world.random.nextInt(4) == 0 ? Duration.ofNanos(world.random.nextLong(2_000_000_000L)) : Duration.ZERO);
    }

    /** The leader hears of it so much later. */
    void endTerm(Duration unnoticed) {
        Member old = leader;
        if (old == null) {
            return;
        }
        List<Member> holders = members.values().stream()
                .filter(member -> member.stored.last == last())
                .toList();
        for (int count = world.random.nextInt(proposed.size() + 1); count > 0; count--) {
            committed.add(new Entry(term, proposed.remove()));
        }
        holders.forEach(member -> member.stored.last = last());
        proposed.clear();
        syncedAt.clear();
        leader = null;
        termEndedAt = world.nanoTime();
        allDeposedAt = Math.max(allDeposedAt, termEndedAt + unnoticed.toNanos());
        world.at(termEndedAt + unnoticed.toNanos(), old::depose);
    }

    long term() {
        return term;
    }

    /** Whether a leader has yet to hear that its term has ended. */
    boolean hasStaleLeader() {
        return world.nanoTime() <= allDeposedAt;
    }

    private void commitNext() {
        if (leader != null
                && !proposed.isEmpty()
                && world.nanoTime() >= Math.max(proposedAt + world.commitDelay.toNanos(), syncedAt.element())
                && append(leader, proposed.peek())) {
            syncedAt.remove();
            proposed.remove();
            leader.known = last();
            leader.listener.confirmed(new LogPosition(term, last()));
            members.values().forEach(member -> world.at(world.soon(10), () -> inform(member)));
            world.at(world.soon(10), this::commitNext);
        }
    }

    private void inform(Member member) {
        if (leader == null || member.believesItLeads || member.server.isLagging || !reaches(leader, member)) {
            return;
        }
        if (leader.admitted.contains(member.server.name) && hasQuorum(leader)) {
            voters.add(member.server.name);
            unadmitted.remove(member.server.name);
        }
        voters.removeAll(leader.removed);
        if (unadmitted.contains(member.server.name)) {
            return;
        }
        if (member.stored.last < leader.stored.forgotten) {
            member.askForCheckpoint(leader.stored.forgotten);
        } else if (member.known < last()) {
            member.stored.last = last();
            member.known = last();
            member.listener.committed(last());
        }
    }

    private final class Member implements ReplicatedLog {

        private final SimulatedServer server;
        private final Listener listener;
        private final Stored stored;
        private final OfferedEntries offered;
        private Set<String> admitted = Set.of();
        private Set<String> removed = Set.of();
        private long known = -1;
        private long asked = -1;
        private boolean isEligible;
        private boolean believesItLeads;
        private boolean isClosed;

        Member(SimulatedServer server, Listener listener, Stored stored, OfferedEntries offered) {
            this.offered = offered;
            this.server = server;
            this.listener = listener;
            this.stored = stored;
        }

        boolean isAwake() {
            return !isClosed && server.isAlive() && !server.isPaused() && !world.readOnly.contains(server.name);
        }

        void depose() {
            if (believesItLeads) {
                believesItLeads = false;
                offered.truncate(known + 1);
                listener.deposed();
            }
        }

        void askForCheckpoint(long index) {
            if (index != asked) {
                asked = index;
                listener.needsCheckpoint(index);
            }
        }

        @Override
        public void propose(long itsTerm, byte[] block) {
            world.trace(server.name, "proposes in term", itsTerm, block);
            if (leader == this && itsTerm == term && server.isAlive()) {
                proposed.add(block);
                offered.offer(last() + proposed.size(), block);
                proposedAt = world.nanoTime();
                sync(this);
                world.at(world.soon(10), AdversarialGroup.this::commitNext);
            }
        }

        @Override
        public CompletableFuture<CommittedBlocks> read(LogPosition after, int bytesMax) {
            if (after.index() < stored.forgotten) {
                return CompletableFuture.failedFuture(new CompactedException(stored.forgotten));
            }
            if (known <= after.index()) {
                return CompletableFuture.completedFuture(new CommittedBlocks(List.of(), after));
            }
            int end = (int) Math.min(known, after.index() + 1 + world.random.nextInt(20));
            while (end < known && committed.get(end).block == null) {
                end++;
            }
            for (int index = (int) after.index() + 1; index <= end; index++) {
                offered.offer(index, committed.get(index).block);
            }
            List<ByteBuffer> blocks = committed.subList((int) after.index() + 1, end + 1).stream()
                    .map(Entry::block)
                    .filter(Objects::nonNull)
                    .map(ByteBuffer::wrap)
                    .toList();
            return CompletableFuture.completedFuture(
                    new CommittedBlocks(blocks, new LogPosition(committed.get(end).term, end)));
        }

        @Override
        public void notifyCommitted(String follower) {
            if (members.containsKey(follower)) {
                world.at(world.soon(3), () -> inform(members.get(follower)));
            }
        }

        @Override
        public void checkpointed(LogPosition mark) {
            if (server.isAlive()) {
                stored.forgotten = Math.max(stored.forgotten, mark.index());
                stored.last = Math.max(stored.last, mark.index());
                offered.release(mark.index());
            }
        }

        @Override
        public CompletableFuture<Void> erase(long index) {
            if (!server.isAlive() || index > stored.last) {
                return CompletableFuture.failedFuture(new IOException("Entry " + index + " is not here yet"));
            }
            stored.forgotten = Math.max(stored.forgotten, index);
            if (!offered.erase(index)) {
                return CompletableFuture.failedFuture(new IOException("No space to erase up to entry " + index));
            }
            stored.erased = Math.max(stored.erased, index);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void eligible(boolean may) {
            isEligible = may;
        }

        @Override
        public CompletableFuture<Void> transferLeadership(String name, String reason) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            world.at(world.soon(20), () -> {
                if (leader == this
                        && mayLead(members.get(name))
                        && (world.random.nextInt(8) > 0 || !world.failsTransfers)) {
                    endTerm(Duration.ZERO);
                    elect(members.get(name));
                    done.complete(null);
                } else {
                    done.completeExceptionally(new IOException(name + " stays a follower"));
                }
            });
            return done;
        }

        @Override
        public void members(Set<String> servers, Set<String> leaving) {
            admitted = servers;
            removed = leaving;
        }

        @Override
        public Duration lease() {
            long left = committedAt + LEASE.toNanos() - world.nanoTime();
            return leader == this && left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
        }

        @Override
        public Duration roundTripBeyondLease() {
            return leader == this ? world.roundTripBeyondLease : Duration.ZERO;
        }

        @Override
        public GroupStatus status() {
            List<GroupStatus.Follower> followers = quorumOf(this).stream()
                    .filter(other -> leader == this && other != this)
                    .map(other -> new GroupStatus.Follower(other.server.name, last() - other.stored.last, 0))
                    .toList();
            boolean hearsLeader = leader != null && reaches(this, leader);
            boolean isAdmitted = voters.contains(server.name) && !unadmitted.contains(server.name);
            boolean hearsOfCommits = hearsLeader && isAdmitted && !server.isLagging;
            return new GroupStatus(
                    term,
                    hearsLeader ? leader.server.name : null,
                    hearsOfCommits && asked > stored.last ? last() : known,
                    stored.last < 0 || unadmitted.contains(server.name)
                            ? Set.of()
                            : new TreeSet<>(voters), // a member learns them from its log
                    followers,
                    null,
                    new GroupStatus.Stored(stored.forgotten + 1, new LogPosition(0, stored.last), 0, ""));
        }

        @Override
        public void close() {
            isClosed = true;
            offered.close();
            if (leader == this) {
                endTerm(Duration.ZERO);
            }
            depose();
        }
    }
}
