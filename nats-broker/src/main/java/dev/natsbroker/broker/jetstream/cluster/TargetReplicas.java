package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.group.Completeness;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Follows the replicas of a move's target while those without an export fetch the stream. Owned by the control lane. */
final class TargetReplicas {

    /** What the replicas have reported. */
    enum Verdict {
        /** A majority is complete, and so is each new server. */
        COMPLETE,
        /** Fewer messages are missing than before. */
        PROGRESSING,
        WAITING,
        /** A new server is offline. */
        OFFLINE,
        /** A replica has given up messages, which the old servers may still have. */
        LOSSY
    }

    private final ClusterContext cluster;
    private final Assignment target;
    private final List<String> newServers;
    private List<String> incomplete;
    private long missingMessages = Long.MAX_VALUE;

    TargetReplicas(ClusterContext cluster, Assignment source, Assignment target) {
        this.cluster = cluster;
        this.target = target;
        this.newServers = target.servers().stream()
                .filter(server -> !source.servers().contains(server))
                .toList();
        this.incomplete = target.servers();
    }

    boolean areNewOnesOnline() {
        return newServers.stream().allMatch(cluster.livePeers()::isOnline);
    }

    /** The servers that were not complete when they were last asked. */
    List<String> incomplete() {
        return incomplete;
    }

    /** Asks the servers that are online; never fails. */
    CompletableFuture<Verdict> ask() {
        Map<String, Completeness> answers = new HashMap<>();
        return CompletableFuture.allOf(target.servers().stream()
                        .filter(cluster.livePeers()::isOnline)
                        .map(server -> cluster.ask(server, MoveCalls.COMPLETENESS, target)
                                .thenAccept(answer -> answers.put(server, answer)))
                        .toArray(CompletableFuture[]::new))
                .handle((all, failure) -> judge(answers));
    }

    private Verdict judge(Map<String, Completeness> answers) {
        long missingBefore = missingMessages;
        missingMessages = answers.values().stream()
                .mapToLong(Completeness::missingMessages)
                .sum();
        incomplete = target.servers().stream()
                .filter(server -> Optional.ofNullable(answers.get(server))
                        .filter(Completeness::isComplete)
                        .isEmpty())
                .toList();
        if (answers.values().stream().anyMatch(Completeness::hasLost)) {
            return Verdict.LOSSY;
        }
        if (2 * incomplete.size() < target.servers().size()
                && newServers.stream().noneMatch(incomplete::contains)) {
            return Verdict.COMPLETE;
        }
        if (!areNewOnesOnline()) {
            return Verdict.OFFLINE;
        }
        return missingMessages < missingBefore ? Verdict.PROGRESSING : Verdict.WAITING;
    }
}
