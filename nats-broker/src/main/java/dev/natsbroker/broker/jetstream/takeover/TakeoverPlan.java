package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignCatalog;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumerState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which member of a cluster converts which stream. One member derives it from the reports, and the others fetch it.
 *
 * @param members the servers whose files were compared
 * @param streams the streams by the server that converts them; empty once the cluster serves all
 * @param remarks a sentence for each stream that was deleted while a member with a copy was down
 * @param isComplete whether the cluster serves all streams
 * @param listsOmissions false in the plans of release 0.3.0, which lack the following components
 * @param orphans by server, the labels of its copies that are neither in the catalog nor known to be deleted
 * @param missing the labels of the streams that are in the catalog, but have not arrived from any member
 */
public record TakeoverPlan(
        List<String> members,
        Map<String, List<AssignedStream>> streams,
        List<String> remarks,
        boolean isComplete,
        boolean listsOmissions,
        Map<String, List<String>> orphans,
        List<String> missing) {
    public TakeoverPlan {
        orphans = Objects.requireNonNullElse(orphans, Map.of());
        missing = Objects.requireNonNullElse(missing, List.of());
    }

    /** The plan for the reports of all members, by server name. */
    public static TakeoverPlan of(Map<String, MemberReport> reports) {
        return new Comparison(reports).plan();
    }

    /** The server that makes the plan. */
    public static String authorFor(Map<String, MemberReport> reports) {
        return new Comparison(reports).reports.firstKey();
    }

    /**
     * The members that have yet to report. One without streams is not needed once a majority has reported its catalog.
     *
     * @param skipped the names or peer ids of the members that the operator has given up
     */
    public static List<AwaitedMember> missingFrom(Map<String, MemberReport> reports, Set<String> skipped) {
        return Comparison.awaitedBy(reports).stream()
                .filter(member -> !isAmong(member.id(), skipped))
                .toList();
    }

    /** Whether one of these names or peer ids stands for the member with this peer id. */
    public static boolean isAmong(String id, Set<String> servers) {
        return servers.contains(id) || servers.stream().map(ShortHash::of).anyMatch(id::equals);
    }

    public List<AssignedStream> streamsOf(String server) {
        return streams.getOrDefault(server, List.of());
    }

    /** @param notArrived the labels of the planned streams that the cluster does not have */
    TakeoverPlan completed(List<String> notArrived) {
        List<String> all = Stream.concat(missing.stream(), notArrived.stream()).toList();
        return new TakeoverPlan(members, Map.of(), List.of(), true, listsOmissions, orphans, all);
    }

    /** Chooses the newest copy of each stream and consumer of a stopped nats-server cluster. The newest catalog says which exist. Used once. */
    private static final class Comparison {
        /** @param isCataloged whether its member has a readable catalog; otherwise it may know more than the newest one */
        private record Held(String server, MemberReport.Copy copy, boolean isCataloged) {
            AssignedStream stream() {
                return copy.stream();
            }
        }

        private static final Comparator<Held> NEWEST = Comparator.<Held>comparingLong(held -> held.copy.lastSequence())
                .thenComparing(held -> !held.copy.isDamaged());
        private static final Comparator<ForeignConsumer> MOST_ADVANCED = Comparator.comparing(
                consumer -> Objects.requireNonNullElse(consumer.state(), ForeignConsumerState.NONE),
                ForeignConsumerState.PROGRESS);

        private final SortedMap<String, MemberReport> reports = new TreeMap<>();
        private final Map<String, AssignedStream> catalog = new TreeMap<>();
        private final Map<String, List<Held>> copies = new TreeMap<>();
        private final Map<String, List<AssignedStream>> chosen = new TreeMap<>();
        private final List<String> remarks = new ArrayList<>();
        private final Map<String, List<String>> orphans = new TreeMap<>();
        private final List<String> missing = new ArrayList<>();
        private final Map<String, List<String>> placement;

        Comparison(Map<String, MemberReport> all) {
            Set<String> peers = peersOf(all);
            all.forEach((server, report) -> {
                if (peers.contains(ShortHash.of(server)) && !report.equals(MemberReport.EMPTY)) {
                    reports.put(server, report);
                }
            });
            newestCatalog(all)
                    .ifPresent(newest -> newest.streams().forEach(stream -> catalog.put(stream.label(), stream)));
            placement = newestCatalog(all).map(ForeignCatalog::peers).orElse(Map.of());
            catalog.keySet().forEach(label -> copies.put(label, new ArrayList<>()));
            reports.forEach((server, report) -> report.copies()
                    .forEach(copy -> copies.computeIfAbsent(copy.stream().label(), label -> new ArrayList<>())
                            .add(new Held(server, copy, report.catalog() != null))));
        }

        private static Optional<ForeignCatalog> newestCatalog(Map<String, MemberReport> reports) {
            return reports.values().stream()
                    .flatMap(report -> Stream.ofNullable(report.catalog()))
                    .max(ForeignCatalog.AGE);
        }

        /** The members according to the newest catalogs, and to those whose age is unknown. */
        private static Set<String> peersOf(Map<String, MemberReport> reports) {
            Set<String> peers = new TreeSet<>();
            for (MemberReport report : reports.values()) {
                if (report.catalog() == null
                        || ForeignCatalog.AGE.compare(
                                        report.catalog(), newestCatalog(reports).orElseThrow())
                                == 0) {
                    peers.addAll(report.peers());
                }
            }
            return peers;
        }

        /** A majority has every committed entry of the catalog, so it knows who has nothing to contribute. */
        static List<AwaitedMember> awaitedBy(Map<String, MemberReport> reports) {
            Set<String> silent = peersOf(reports);
            long catalogs = reports.entrySet().stream()
                    .filter(report ->
                            report.getValue().catalog() != null && silent.contains(ShortHash.of(report.getKey())))
                    .count();
            boolean hasMajority = catalogs > silent.size() / 2;
            reports.keySet().forEach(server -> silent.remove(ShortHash.of(server)));
            Optional<ForeignCatalog> newest = newestCatalog(reports);
            return silent.stream()
                    .map(id -> new AwaitedMember(
                            id, newest.map(catalog -> catalog.streamsOn(id)).orElse(List.of())))
                    .filter(member -> !hasMajority || !member.streams().isEmpty())
                    .toList();
        }

        TakeoverPlan plan() {
            copies.forEach(this::decide);
            return new TakeoverPlan(List.copyOf(reports.keySet()), chosen, remarks, false, true, orphans, missing);
        }

        private void decide(String label, List<Held> all) {
            AssignedStream assigned = catalog.get(label);
            List<Held> current = all.stream()
                    .filter(held -> exists(held, held.stream().created(), assigned == null ? null : assigned.created()))
                    .toList();
            all.stream().filter(held -> !current.contains(held)).forEach(held -> discard(label, held));
            if (assigned != null && assigned.isInMemory()) {
                choose(serverFor(label), assigned.with(consumersOf(assigned, List.of())));
            } else if (!current.isEmpty()) {
                Held best = best(current);
                choose(best.server, (assigned == null ? best.stream() : assigned).with(consumersOf(assigned, current)));
            } else if (assigned != null) {
                missing.add(label);
            }
        }

        /** Only a copy that its member's older catalog lists is known to be deleted. Another may be from before the cluster, or its system account. */
        private void discard(String label, Held held) {
            ForeignCatalog own =
                    Objects.requireNonNull(reports.get(held.server)).catalog();
            if (own != null && own.lists(label)) {
                remarks.add("the copy of stream " + label + " on '" + held.server
                        + "' is not taken over, because the nats-server cluster had deleted it");
            } else {
                orphans.computeIfAbsent(held.server, server -> new ArrayList<>())
                        .add(label);
            }
        }

        /** A memory stream stays where nats-server has placed it, by its tags and the servers' limits. */
        private String serverFor(String label) {
            List<String> peers = placement.getOrDefault(label, List.of());
            return Collections.min(
                    reports.keySet(),
                    Comparator.<String, Boolean>comparing(server -> !peers.contains(ShortHash.of(server)))
                            .thenComparingInt(this::loadOf));
        }

        private int loadOf(String server) {
            return chosen.getOrDefault(server, List.of()).size();
        }

        /** A member that was down may still have an asset that was deleted, or an earlier one of the same name. */
        private static boolean exists(Held held, Instant created, @Nullable Instant assignedAt) {
            return !held.isCataloged || assignedAt != null && !created.isBefore(assignedAt);
        }

        /** Among the longest copies, one may have missed a deletion, and one may have lost messages, so the median wins. Equal ones share the work. */
        private Held best(List<Held> candidates) {
            Held newest = Collections.max(candidates, NEWEST);
            List<Held> longest = candidates.stream()
                    .filter(held -> NEWEST.compare(held, newest) == 0)
                    .sorted(Comparator.comparingLong(held -> held.copy.messages()))
                    .toList();
            long messages = longest.get((longest.size() - 1) / 2).copy.messages();
            return longest.stream()
                    .filter(held -> held.copy.messages() == messages)
                    .min(Comparator.comparingInt(held -> loadOf(held.server)))
                    .orElseThrow();
        }

        /** A durable consumer without files was in memory, and starts over as it would on nats-server. */
        private static Collection<ForeignConsumer> consumersOf(@Nullable AssignedStream assigned, List<Held> current) {
            Map<String, ForeignConsumer> known = assigned == null ? Map.of() : assigned.consumersByName();
            Map<String, ForeignConsumer> consumers = new TreeMap<>(known);
            consumers.values().removeIf(consumer -> !consumer.config().isDurable());
            for (Held held : current) {
                for (ForeignConsumer stored : held.stream().consumers()) {
                    ForeignConsumer entry = known.get(stored.name());
                    if (exists(held, stored.created(), entry == null ? null : entry.created())) {
                        consumers.merge(
                                stored.name(),
                                entry == null ? stored : entry.with(stored.state()),
                                BinaryOperator.maxBy(MOST_ADVANCED));
                    }
                }
            }
            return consumers.values();
        }

        private void choose(String server, AssignedStream stream) {
            chosen.computeIfAbsent(server, name -> new ArrayList<>()).add(stream);
        }
    }
}
