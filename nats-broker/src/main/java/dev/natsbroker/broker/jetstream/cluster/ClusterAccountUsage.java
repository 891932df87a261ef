package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.limits.AccountResources;
import dev.natsbroker.broker.jetstream.engine.limits.AccountTotals;
import dev.natsbroker.broker.jetstream.engine.limits.StorageUsage;
import dev.natsbroker.broker.jetstream.engine.limits.Tier;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Counts what accounts use on this server, and applies their limits to what they use on all servers. Owned by the control lane. */
final class ClusterAccountUsage {
    private static final Duration LOOKUP_INTERVAL = Duration.ofSeconds(10);

    /** What an account used on all servers, and what its streams on this one held at the same time. */
    private record Counted(List<Usage> usage, long memoryBytes, long fileBytes) {
        static final Counted NOTHING = new Counted(List.of(), 0, 0);
    }

    private final ClusterContext cluster;
    private final Groups groups;
    private final Map<String, Long> lookedUpAt = new HashMap<>();
    private final Map<String, Counted> counted = new HashMap<>();
    private long followedMemoryBytes;
    private long followedFileBytes;

    ClusterAccountUsage(ClusterContext cluster, Groups groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    /** The usage of the streams that this server leads. Sizes are read without going through their lanes: slightly stale values are acceptable. */
    List<Usage> count() {
        List<Usage> all = new ArrayList<>();
        for (JetStreamAccount account : cluster.engine().accounts()) {
            Map<Integer, Usage> byReplicas = new TreeMap<>();
            for (StreamEntry entry : account.streams()) {
                StreamConsumers consumers = entry.consumers();
                if (consumers != null) {
                    byReplicas.merge(entry.config().numReplicas(), usageOf(entry, consumers), Usage::plus);
                    countConsumers(entry, consumers, byReplicas);
                }
            }
            if (byReplicas.isEmpty() && account.core().connections() > 0) {
                all.add(new Usage(account.name(), 1, 0, 0, 0)); // so that the meta leader learns of the account
            }
            all.addAll(byReplicas.values());
            AccountTotals totals = account.resources().totals();
            if (totals.requestsHere() > 0) {
                all.add(Usage.ofRequests(account.name(), totals.requestsHere(), totals.errorsHere()));
            }
        }
        return all;
    }

    private static Usage usageOf(StreamEntry entry, StreamConsumers consumers) {
        long bytes = consumers.stream().store().bytes();
        boolean memory = entry.config().storage() == StorageType.MEMORY;
        return new Usage(
                entry.account().name(), entry.config().numReplicas(), memory ? bytes : 0, memory ? 0 : bytes, 0);
    }

    /** A consumer belongs to the tier of its own replicas, which may be fewer than those of its stream. */
    private static void countConsumers(StreamEntry entry, StreamConsumers consumers, Map<Integer, Usage> byReplicas) {
        for (ConsumerEntry consumer : consumers.all()) {
            if (!consumer.config().direct()) {
                int replicas = consumer.config().replicasIn(entry.config());
                byReplicas.merge(replicas, new Usage(entry.account().name(), replicas, 0, 0, 1), Usage::plus);
            }
        }
    }

    /** The replicated consumers of the streams that this server leads, by the servers that hold them. */
    Map<String, Integer> countReplicatedConsumers() {
        Map<String, Integer> byServer = new HashMap<>();
        for (JetStreamAccount account : cluster.engine().accounts()) {
            for (StreamEntry entry : account.streams()) {
                StreamConsumers consumers = entry.consumers();
                StreamRecord stream = cluster.catalog()
                        .find(new StreamKey(account.name(), entry.config().name()));
                if (consumers != null && stream != null && stream.assignment().isReplicated()) {
                    int count = (int) consumers.all().stream()
                            .filter(consumer -> consumer.config().replicasIn(entry.config()) > 1)
                            .count();
                    stream.assignment().servers().forEach(server -> byServer.merge(server, count, Integer::sum));
                }
            }
        }
        return byServer;
    }

    /** Gives each account its remaining limits; called right after this server's usage was recorded in the live peers. */
    void share() {
        Map<String, List<Usage>> byAccount =
                cluster.livePeers().usage().stream().collect(Collectors.groupingBy(Usage::account));
        counted.clear();
        byAccount.forEach((name, usage) -> counted.put(name, new Counted(usage, 0, 0)));
        for (JetStreamAccount account : cluster.engine().accounts()) {
            List<Usage> usage = byAccount.getOrDefault(account.name(), List.of());
            StorageUsage here = account.resources().usage();
            if (!usage.isEmpty() || here.used(true) != 0 || here.used(false) != 0) {
                counted.put(account.name(), new Counted(usage, here.used(true), here.used(false)));
            }
            share(account);
        }
        countFollowed();
        countReserved();
        lookedUpAt.values().removeIf(at -> cluster.clusterClock().hasPassed(LOOKUP_INTERVAL, at));
        byAccount.keySet().forEach(this::lookUp);
        cluster.catalog().accounts().forEach(this::lookUp);
    }

    /** Gives one account its remaining limits, by the usage that was counted last. */
    void share(JetStreamAccount account) {
        Counted last = counted.getOrDefault(account.name(), Counted.NOTHING);
        AccountResources resources = account.resources();
        resources.share(new AccountResources.RemainingLimits(
                ceilings(resources, last, true), ceilings(resources, last, false)));
        report(resources, last.usage());
    }

    private static void report(AccountResources resources, List<Usage> usage) {
        Tier all = new Tier(resources.limits(), 0);
        AccountTotals totals = resources.totals();
        totals.report(new AccountTotals.Reported(
                all.used(usage, true),
                all.used(usage, false),
                usage.stream().mapToLong(Usage::requests).sum() - totals.requestsHere(),
                usage.stream().mapToLong(Usage::errors).sum() - totals.errorsHere()));
    }

    /** Some resolvers fetch an account when a client logs in, which may never happen on the server that leads its streams. */
    private void lookUp(String account) {
        if (cluster.engine().account(account) == null
                && lookedUpAt.putIfAbsent(account, cluster.clusterClock().nanoTime()) == null) {
            cluster.parts().resolver().accept(account);
        }
    }

    private static long[] ceilings(AccountResources resources, Counted last, boolean memory) {
        long[] ceilings = new long[StreamConfigRules.REPLICAS_MAX + 1];
        for (int replicas = 1; replicas <= StreamConfigRules.REPLICAS_MAX; replicas++) {
            Tier tier = Tier.of(resources.limits(), replicas);
            if (tier != null) {
                long left = (tier.bytesMax(memory) - tier.used(last.usage(), memory)) / tier.weightOf(replicas);
                ceilings[replicas] = tier.bytesMax(memory) < 0
                        ? -1
                        : Math.max(0, (memory ? last.memoryBytes() : last.fileBytes()) + left);
            }
        }
        return ceilings;
    }

    /** Each server of a stream, and each that it moves to, reserves its {@code max_bytes} once. */
    private void countReserved() {
        Map<Boolean, Long> bytes = cluster.catalog().streams().stream()
                .filter(stream -> stream.config().maxBytes() > 0
                        && stream.assignments().stream()
                                .anyMatch(assignment -> assignment.servers().contains(cluster.self())))
                .map(StreamRecord::config)
                .collect(Collectors.partitioningBy(
                        config -> config.storage() == StorageType.MEMORY,
                        Collectors.summingLong(StreamConfig::maxBytes)));
        cluster.engine().usage().assignReserved(bytes.getOrDefault(true, 0L), bytes.getOrDefault(false, 0L));
    }

    /** An imported store shares the files of the stream that is moving; one that a stream has left is about to be dropped. */
    private boolean takesSpace(StreamReplica copy) {
        StreamRecord stream = cluster.catalog().find(StreamOwner.keyOf(copy));
        long number = cluster.numberOf(copy);
        return stream == null
                || number == stream.assignment().copy()
                || number > stream.assignment().copy() && !stream.sharesFilesOn(cluster.self());
    }

    /** Running streams add to the server's usage themselves. */
    private void countFollowed() {
        Map<Boolean, Long> bytes = groups.joined().values().stream()
                .flatMap(group -> group.streams().copies().stream())
                .filter(copy -> copy.entry() == null && takesSpace(copy))
                .collect(Collectors.partitioningBy(
                        StreamReplica::isMemory,
                        Collectors.summingLong(copy -> copy.store().bytes())));
        long memory = bytes.getOrDefault(true, 0L);
        long files = bytes.getOrDefault(false, 0L);
        cluster.engine().usage().change(true, followedMemoryBytes, memory);
        cluster.engine().usage().change(false, followedFileBytes, files);
        followedMemoryBytes = memory;
        followedFileBytes = files;
    }
}
