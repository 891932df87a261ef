package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Replaces a group that has no majority by one that continues it. The catalog makes sure that only one replica is continued, and informs
 * returning servers that their group has ended. Used by the meta leader, on the control lane; see {@link MetaGroup#decide}.
 *
 * @param meta the inputs of the decisions
 */
public record RescueDecisions(MetaContext meta) {
    /**
     * Replaces a group by its continuation.
     *
     * @param servers those of the new group, whose streams run when a majority of them votes
     * @param kept see {@link Rescue#kept}
     * @return the id of the new group; fails with 10008 if the group has ended meanwhile
     */
    public CompletableFuture<Long> continueGroup(Continuation how, Set<String> servers, List<Long> kept) {
        return meta.group().decide(change -> {
            if (!meta.catalog().groups().containsKey(how.earlier())) {
                throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
            }
            GroupRecord next =
                    new GroupRecord(change.revision(), Continuation.withoutStores(servers), how.survivor(), how);
            change.groups().add(next);
            change.removedGroups().add(how.earlier());
            if (!how.isLossless()) {
                change.rescues().add(new Rescue(how.earlier(), 0, change.revision() - 1, change.revision(), kept));
            }
            meta.catalog().streams().stream()
                    .filter(stream ->
                            stream.assignments().stream().anyMatch(assignment -> assignment.group() == how.earlier()))
                    .forEach(stream -> change.streams().add(continued(stream, how, next)));
        });
    }

    /**
     * A loss cancels a move: its target may have messages whose sequences the stream will reuse. A move in place is always canceled, because
     * it needs the servers that are missing.
     */
    private static StreamRecord continued(StreamRecord stream, Continuation how, GroupRecord next) {
        UnaryOperator<Assignment> renamed = assignment -> assignment.group() == how.earlier()
                ? new Assignment(
                        assignment.copy(),
                        next.id(),
                        next.servers().stream().sorted().toList())
                : assignment;
        Move move = how.isLossless() && !stream.movesInPlace() ? stream.move() : null;
        return new StreamRecord(
                stream.account(),
                stream.created(),
                stream.config(),
                renamed.apply(stream.assignment()),
                move == null ? null : move.withTarget(renamed.apply(move.target())),
                stream.evacuated());
    }
}
