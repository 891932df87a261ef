package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import dev.natsbroker.broker.subject.SubjectSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This server's view of the cluster's servers, groups and streams. It holds only what is committed, and never rolls back. Changed on the
 * control lane; any thread may read.
 */
public final class Catalog {
    private record Entry(StreamRecord stream, SubjectSet subjects) {}

    private final Map<String, ServerRecord> servers = new ConcurrentSkipListMap<>();
    private final Map<Long, GroupRecord> groups = new ConcurrentSkipListMap<>();
    private final Map<String, Map<String, Entry>> accounts = new ConcurrentHashMap<>();
    private final Loads loads = new Loads();
    private volatile List<Rescue> rescues = List.of();
    private volatile Rebalance rebalance = Rebalance.NONE;
    private volatile long revision;

    /** The number of changes so far. */
    public long revision() {
        return revision;
    }

    /** The servers by their names, removed ones included. */
    public Map<String, ServerRecord> servers() {
        return Collections.unmodifiableMap(servers);
    }

    /** The names of the servers that belong to the cluster, or of those that were removed. */
    public Set<String> serverNames(boolean removed) {
        return servers.values().stream()
                .filter(server -> server.removed() == removed)
                .map(ServerRecord::name)
                .collect(Collectors.toSet());
    }

    /** The groups by their ids. */
    public Map<Long, GroupRecord> groups() {
        return Collections.unmodifiableMap(groups);
    }

    /** The rescues, oldest first. */
    public List<Rescue> rescues() {
        return rescues;
    }

    /** The running or the last rebalance. */
    public Rebalance rebalance() {
        return rebalance;
    }

    /** The revision of the last rescue; 0 if there was none. */
    public long rescuedAt() {
        return rescues.stream().mapToLong(Rescue::revision).max().orElse(0);
    }

    /** Whether a rescue has left the copy or the group with this number without an entry, so that its files may be the only ones. */
    public boolean hasLost(long number) {
        return rescues.stream().anyMatch(rescue -> rescue.hasLost(number));
    }

    /** Whether a group has ended by a rescue, so that its replicas may hold what no other has. */
    public boolean hasGivenUp(long group) {
        return hasLost(group) || rescues.stream().anyMatch(rescue -> rescue.group() == group);
    }

    /** Whether clients depend on the copy with a number. They do not on the target of a move, until the stream is there or moves in place. */
    public boolean isServed(long copy) {
        return revision < copy
                || streams().stream()
                        .flatMap(stream ->
                                stream.movesInPlace() ? stream.assignments().stream() : Stream.of(stream.assignment()))
                        .anyMatch(assignment -> assignment.copy() == copy);
    }

    /** The former copies that an assignment may start from. After a rescue, a stream may have used the sequences of older ones again. */
    public List<Long> formerCopiesOf(Assignment assignment) {
        long rescuedAt = rescuedAt();
        return assignment.formerCopies().stream()
                .filter(copy -> copy > rescuedAt)
                .toList();
    }

    /** The name of the cluster that an assignment is in. */
    public String clusterOf(Assignment assignment) {
        ServerRecord first = servers.get(assignment.servers().get(0));
        return first == null ? "" : first.profile().cluster();
    }

    /** A stream, or null. */
    public @Nullable StreamRecord find(StreamKey key) {
        Entry entry = entriesOf(key.account()).get(key.name());
        return entry == null ? null : entry.stream;
    }

    /** A stream; fails if there is none. */
    public StreamRecord require(StreamKey key) {
        StreamRecord stream = find(key);
        if (stream == null) {
            throw JetStreamError.STREAM_NOT_FOUND.toException();
        }
        return stream;
    }

    /** The names of the accounts that have streams. */
    public Set<String> accounts() {
        return Collections.unmodifiableSet(accounts.keySet());
    }

    /** All streams, in no order. */
    public List<StreamRecord> streams() {
        return accounts.values().stream()
                .flatMap(entries -> entries.values().stream())
                .map(Entry::stream)
                .toList();
    }

    /** The streams of an account, in no order. */
    public List<StreamRecord> streamsOf(String account) {
        return entriesOf(account).values().stream().map(Entry::stream).toList();
    }

    /** A live view of the configurations of an account's streams. */
    public AccountStreams configsOf(String account) {
        return new AccountStreams() {
            @Override
            public @Nullable StreamConfig find(String name) {
                Entry entry = entriesOf(account).get(name);
                return entry == null ? null : entry.stream.config();
            }

            @Override
            public List<StreamConfig> all() {
                return streamsOf(account).stream().map(StreamRecord::config).toList();
            }

            @Override
            public List<StreamConfig> overlapping(List<String> subjects) {
                SubjectSet wanted = SubjectSet.of(subjects);
                return entriesOf(account).values().stream()
                        .filter(entry -> entry.subjects.overlaps(wanted))
                        .map(entry -> entry.stream.config())
                        .toList();
            }
        };
    }

    private Map<String, Entry> entriesOf(String account) {
        return accounts.getOrDefault(account, Map.of());
    }

    /** Whether a stream is assigned to a group, or is moving there. Called on the control lane. */
    public boolean isUsed(GroupRecord group) {
        return loads.streamsIn(group) > 0;
    }

    /** How many streams are assigned to a group, or are moving there. Called on the control lane. */
    public int streamsIn(GroupRecord group) {
        return loads.streamsIn(group);
    }

    /** Whether a stream is assigned to a server, or is moving there. Called on the control lane. */
    public boolean isUsed(ServerRecord server) {
        return loads.streamsOn(server) > 0;
    }

    /** How many replicated streams are assigned to a server, or are moving there. Called on the control lane. */
    public int replicatedOn(String server) {
        return loads.replicatedOn(server);
    }

    /** The server loads, excluding one stream. */
    Loads loadsWithout(StreamKey key) {
        return loads.without(find(key));
    }

    void apply(CatalogChange change) {
        if (change.isWhole()) {
            servers.keySet()
                    .retainAll(change.servers().stream().map(ServerRecord::name).toList());
            rescues = List.copyOf(change.rescues());
            rebalance = Rebalance.NONE;
        } else if (!change.rescues().isEmpty()) {
            rescues = Stream.concat(rescues.stream(), change.rescues().stream())
                    .distinct()
                    .toList();
        }
        change.servers().forEach(server -> servers.put(server.name(), server));
        change.groups().forEach(group -> groups.put(group.id(), group));
        change.removedGroups().forEach(groups::remove);
        change.rebalances().forEach(next -> rebalance = next);
        for (StreamRecord stream : change.streams()) {
            loads.replace(find(stream.key()), stream);
            accounts.computeIfAbsent(stream.account(), account -> new ConcurrentHashMap<>())
                    .put(
                            stream.config().name(),
                            new Entry(stream, SubjectSet.of(stream.config().subjects())));
        }
        for (StreamKey key : change.removedStreams()) {
            loads.replace(find(key), null);
            accounts.computeIfPresent(key.account(), (account, entries) -> {
                entries.remove(key.name());
                return entries.isEmpty() ? null : entries;
            });
        }
        revision = change.revision();
    }

    /** The change from an empty catalog to this one. */
    CatalogChange snapshot() {
        return new CatalogChange(
                revision,
                List.copyOf(servers.values()),
                List.copyOf(groups.values()),
                streams(),
                List.of(),
                List.of(),
                rescues,
                rebalance.equals(Rebalance.NONE) ? List.of() : List.of(rebalance));
    }

    /** The change from this catalog to a later snapshot. */
    CatalogChange stepTo(CatalogChange snapshot) {
        Set<StreamKey> staying =
                snapshot.streams().stream().map(StreamRecord::key).collect(Collectors.toSet());
        return new CatalogChange(
                snapshot.revision(),
                snapshot.servers(),
                snapshot.groups(),
                snapshot.streams(),
                groups.values().stream()
                        .map(GroupRecord::id)
                        .filter(id -> snapshot.groups().stream().noneMatch(group -> group.id() == id))
                        .toList(),
                streams().stream()
                        .map(StreamRecord::key)
                        .filter(key -> !staying.contains(key))
                        .toList(),
                snapshot.rescues(),
                snapshot.rebalances());
    }

    /** The load that the catalog's streams put on servers and groups. Owned by the control lane. */
    static final class Loads {
        private record Space(String server, StorageType storage) {}

        private final Map<String, Integer> streams = new HashMap<>();
        private final Map<String, Integer> replicated = new HashMap<>();
        private final Map<Space, Long> reserved = new HashMap<>();
        private final Map<Long, Integer> ofGroups = new HashMap<>();

        /** Replaces the load of one stream by that of another; either may be null. */
        void replace(@Nullable StreamRecord before, @Nullable StreamRecord after) {
            if (before != null) {
                count(before, -1);
            }
            if (after != null) {
                count(after, 1);
            }
        }

        private void count(StreamRecord stream, int change) {
            StreamConfig config = stream.config();
            for (Assignment assignment : stream.assignments()) {
                ofGroups.merge(assignment.group(), change, Integer::sum);
                boolean takesSpace = assignment.equals(stream.assignment()) || !stream.movesInPlace();
                for (String server : takesSpace ? assignment.servers() : List.<String>of()) {
                    streams.merge(server, change, Integer::sum);
                    replicated.merge(server, assignment.isReplicated() ? change : 0, Integer::sum);
                    reserved.merge(
                            new Space(server, config.storage()), change * Math.max(0, config.maxBytes()), Long::sum);
                }
            }
        }

        /** A copy that does not count a stream. */
        Loads without(@Nullable StreamRecord stream) {
            Loads copy = new Loads();
            copy.streams.putAll(streams);
            copy.replicated.putAll(replicated);
            copy.reserved.putAll(reserved);
            copy.ofGroups.putAll(ofGroups);
            copy.replace(stream, null);
            return copy;
        }

        int streamsOn(ServerRecord server) {
            return streams.getOrDefault(server.name(), 0);
        }

        int replicatedOn(String server) {
            return replicated.getOrDefault(server, 0);
        }

        int streamsIn(GroupRecord group) {
            return ofGroups.getOrDefault(group.id(), 0);
        }

        boolean hasSpace(ServerRecord server, StreamConfig config) {
            long max = config.storage() == StorageType.MEMORY
                    ? server.profile().memoryBytesMax()
                    : server.profile().fileBytesMax();
            return Math.max(1, config.maxBytes())
                    <= max - reserved.getOrDefault(new Space(server.name(), config.storage()), 0L);
        }
    }
}
