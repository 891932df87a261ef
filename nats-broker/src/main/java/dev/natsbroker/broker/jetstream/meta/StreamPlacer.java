package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.Placement;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.ServerProfile;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the assignment for one stream: first its servers, then one of the few groups that they share. Used once, on the control lane. */
final class StreamPlacer {
    /** A server with this many groups, or one for each lane, gets no more if the stream fits into an existing one. */
    private static final int GROUPS_OF_SERVER = 12;

    private static final String EXCLUDED = "!jetstream";

    private final Catalog catalog;
    private final LivePeers livePeers;
    private final int lanes;
    private final String account;
    private final StreamConfig config;
    private final Request request;
    private final Catalog.Loads loads;
    private final Placement placement;
    private final @Nullable String uniqueTag;
    private final Set<String> reasons = new TreeSet<>();
    private final Set<String> unmatchedTags = new TreeSet<>();
    private final Set<String> excludedTags = new TreeSet<>();

    StreamPlacer(
            Catalog catalog,
            LivePeers livePeers,
            @Nullable String uniqueTag,
            int lanes,
            String account,
            StreamConfig config,
            Request request) {
        this.catalog = catalog;
        this.livePeers = livePeers;
        this.lanes = lanes;
        this.account = account;
        this.config = config;
        this.request = request;
        this.loads = catalog.loadsWithout(new StreamKey(account, config.name()));
        this.placement = Objects.requireNonNullElse(config.placement(), new Placement("", List.of(), ""));
        this.uniqueTag = uniqueTag == null
                        || Stream.concat(placement.tags().stream(), request.tags().stream())
                                .anyMatch(tag -> begins(tag, uniqueTag))
                ? null
                : uniqueTag;
    }

    private static boolean begins(String tag, String prefix) {
        return tag.regionMatches(true, 0, prefix, 0, prefix.length());
    }

    /** Whether the stream may be placed on exactly these servers. */
    boolean fits(Collection<String> names) {
        return names.size() == config.numReplicas() && choose(recordsOf(names)).size() == names.size();
    }

    /** Whether these servers can reserve the space that the stream needs. */
    boolean hasSpace(Collection<String> names) {
        return recordsOf(names).stream().allMatch(server -> loads.hasSpace(server, config));
    }

    private List<ServerRecord> recordsOf(Collection<String> names) {
        return catalog.servers().values().stream()
                .filter(server -> names.contains(server.name()))
                .toList();
    }

    /**
     * The assignment; a new group that it needs is added to {@code change}.
     *
     * @throws JetStreamException 10005 with the reasons, if there are not enough servers
     */
    Assignment place(CatalogChange change) {
        Partitions partitions = new Partitions(catalog, account, config);
        Map<String, List<ServerRecord>> clusters =
                new TreeMap<>(Comparator.comparing((String name) -> !name.equals(request.cluster()))
                        .thenComparing(name -> name));
        catalog.servers().values().stream()
                .filter(server ->
                        request.triesOthers() || server.profile().cluster().equals(request.cluster()))
                .sorted(Comparator.comparing((ServerRecord server) -> !livePeers.isStaying(server.name()))
                        .thenComparing(
                                server -> Integer.toUnsignedLong(request.keep().indexOf(server.name())))
                        .thenComparing(server -> livePeers.isImpaired(server.name()))
                        .thenComparing(server -> partitions.heldBy(server.name()))
                        .thenComparing(loads::streamsOn))
                .forEach(server -> clusters.computeIfAbsent(server.profile().cluster(), name -> new ArrayList<>())
                        .add(server));
        for (List<ServerRecord> candidates : clusters.values()) {
            List<ServerRecord> chosen = choose(candidates);
            if (chosen.size() == config.numReplicas()
                    && hasQuorum(chosen.stream().map(ServerRecord::name).toList())) {
                return assignmentOn(chosen, !partitions.isEmpty(), partitions, change);
            }
        }
        throw JetStreamError.CLUSTER_NO_PEERS.toException("no suitable peers for placement" + String.join("", reasons)
                + listed(", tags not matched", unmatchedTags) + listed(", tags excluded", excludedTags));
    }

    /** The assignment on exactly these servers, which have to {@linkplain #fits fit}. */
    Assignment placeOn(Collection<String> names, CatalogChange change) {
        return assignmentOn(recordsOf(names), true, new Partitions(catalog, account, config), change);
    }

    private static String listed(String reason, Set<String> tags) {
        return tags.isEmpty() ? "" : reason + " ['" + String.join("', '", tags) + "']";
    }

    private boolean hasQuorum(Collection<String> servers) {
        return holds(servers.stream().filter(livePeers::isOnline).count() > servers.size() / 2, "peer offline");
    }

    private boolean holds(boolean condition, String reasonAgainst) {
        if (!condition) {
            reasons.add(", " + reasonAgainst);
        }
        return condition;
    }

    private List<ServerRecord> choose(List<ServerRecord> candidates) {
        List<ServerRecord> chosen = new ArrayList<>();
        Set<String> takenTags = new HashSet<>();
        for (ServerRecord server : candidates) {
            if (chosen.size() < config.numReplicas()
                    && suits(server)
                    && holds(isUnique(server, takenTags), "server tag not unique")) {
                chosen.add(server);
            }
        }
        return chosen;
    }

    private boolean suits(ServerRecord server) {
        return !server.removed()
                && !request.avoid().contains(server.name())
                && (placement.cluster().isEmpty()
                        || placement.cluster().equals(server.profile().cluster()))
                && holds(!server.profile().hasTag(EXCLUDED), "exclude tag set")
                && placement.tags().stream().allMatch(tag -> matches(server.profile(), tag))
                && (request.keep().contains(server.name())
                        || request.tags().stream().allMatch(tag -> matches(server.profile(), tag)))
                && holds(loads.hasSpace(server, config), "insufficient storage")
                && holds(hasPlaceForReplica(server.name()), "miscellaneous issue (max_ha_assets)");
    }

    private boolean hasPlaceForReplica(String server) {
        return config.numReplicas() == 1
                || request.keep().contains(server)
                || livePeers.hasPlaceForHaAsset(server, loads.replicatedOn(server));
    }

    private boolean matches(ServerProfile server, String wanted) {
        boolean excludes = wanted.startsWith("!");
        String tag = excludes ? wanted.substring(1) : wanted;
        boolean matches = server.hasTag(tag) != excludes;
        if (!matches) {
            (excludes ? excludedTags : unmatchedTags).add(tag);
        }
        return matches;
    }

    private boolean isUnique(ServerRecord server, Set<String> taken) {
        String prefix = uniqueTag;
        return prefix == null
                || server.profile().tags().stream()
                        .filter(tag -> begins(tag, prefix))
                        .findFirst()
                        .map(taken::add)
                        .orElse(false);
    }

    private Assignment assignmentOn(
            List<ServerRecord> chosen, boolean isExact, Partitions partitions, CatalogChange change) {
        if (chosen.size() == 1) {
            return new Assignment(
                    change.revision(),
                    Assignment.NO_GROUP,
                    List.of(chosen.get(0).name()));
        }
        GroupRecord group = groupOf(chosen, isExact, partitions, change);
        return new Assignment(
                change.revision(), group.id(), group.servers().stream().sorted().toList());
    }

    /**
     * A set of servers shares as many groups as it has servers, so that each can lead one; or as it has lanes, because a group uses one. The
     * stream goes to a group whose home leads the fewest streams.
     *
     * @param isExact whether the group must have these servers even if they have many groups
     */
    private GroupRecord groupOf(
            List<ServerRecord> chosen, boolean isExact, Partitions partitions, CatalogChange change) {
        Map<String, String> stores = new LinkedHashMap<>();
        chosen.forEach(server -> stores.put(server.name(), server.profile().store()));
        boolean isCrowded =
                stores.keySet().stream().anyMatch(server -> groupsOf(server) >= Math.max(GROUPS_OF_SERVER, lanes));
        boolean takesAny = isCrowded && !isExact;
        List<GroupRecord> usable = catalog.groups().values().stream()
                .filter(group -> group.servers().equals(stores.keySet()) || takesAny && isAsGood(group, chosen.get(0)))
                .filter(this::isAlive)
                .sorted(Comparator.comparing((GroupRecord group) -> livePeers.isImpaired(group.home()))
                        .thenComparing(loads::streamsIn))
                .toList();
        // A new group takes some twenty syncs in a row.
        if ((takesAny || livePeers.diskPace().isSlow()) && !usable.isEmpty()) {
            return usable.get(0);
        }
        Comparator<String> bestFirst = Comparator.comparing(livePeers::isImpaired)
                .thenComparing(partitions::ledBy)
                .thenComparing(this::streamsLedBy);
        String home = Collections.min(
                stores.keySet(),
                Comparator.comparing((String server) -> !livePeers.isStaying(server))
                        .thenComparing(bestFirst)
                        .thenComparing(this::groupsLedBy));
        boolean hasEnough = isCrowded || usable.size() >= Math.max(chosen.size(), lanes);
        for (GroupRecord group : usable) {
            if (bestFirst.compare(group.home(), home) <= 0 && (hasEnough || loads.streamsIn(group) == 0)) {
                return group;
            }
        }
        GroupRecord made = new GroupRecord(change.revision(), stores, home);
        change.groups().add(made);
        return made;
    }

    private int streamsLedBy(String home) {
        return catalog.groups().values().stream()
                .filter(group -> group.home().equals(home))
                .mapToInt(loads::streamsIn)
                .sum();
    }

    /** A group whose majority has lost its disks at the same time never has a leader again. */
    private boolean isAlive(GroupRecord group) {
        long unchanged = recordsOf(group.servers()).stream()
                .filter(server ->
                        server.profile().store().equals(group.initialMembers().get(server.name())))
                .count();
        return livePeers.leaderOf(group.id()) != null
                || unchanged > group.servers().size() / 2;
    }

    private boolean isAsGood(GroupRecord group, ServerRecord best) {
        return fits(group.servers()) && group.servers().contains(best.name()) && hasQuorum(group.servers());
    }

    private long groupsOf(String server) {
        return catalog.groups().values().stream()
                .filter(group -> group.servers().contains(server))
                .count();
    }

    private long groupsLedBy(String server) {
        return catalog.groups().values().stream()
                .filter(group ->
                        server.equals(Objects.requireNonNullElse(livePeers.leaderOf(group.id()), group.home())))
                .count();
    }

    /**
     * Placement constraints in addition to a stream's configuration.
     *
     * @param cluster the cluster that is tried first
     * @param triesOthers whether other clusters are tried after it
     * @param keep servers that hold it already and are chosen first, in this order
     * @param avoid servers that must not hold it
     * @param tags the tags required of servers that do not hold it yet
     */
    record Request(String cluster, boolean triesOthers, List<String> keep, Set<String> avoid, List<String> tags) {
        Request(String cluster, boolean triesOthers, List<String> keep, Set<String> avoid) {
            this(cluster, triesOthers, keep, avoid, List.of());
        }

        Request demanding(List<String> wanted) {
            return new Request(cluster, triesOthers, keep, avoid, wanted);
        }
    }
}
