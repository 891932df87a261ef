package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Continuation;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * Replaces a group that has no majority by one that continues it. The catalog makes sure that only one replica is continued, and tells servers that
 * return that theirs has ended. Used by the meta leader, on the control lane; see {@link MetaGroup#decide}.
 *
 * @param meta what the decisions are made of
 */
public record RescueDecisions(MetaContext meta) {

    /**
     * Decides that.
     *
     * @param servers those of the new group, whose streams run when a majority of them votes
     * @return the id of the new group; fails with 10008 if the group has ended meanwhile
     */
    public CompletableFuture<Long> continueGroup(Continuation how, Set<String> servers) {
        return meta.group().decide(change -> {
            if (!meta.catalog().groups().containsKey(how.earlier())) {
                throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
            }
            GroupRecord next =
                    new GroupRecord(change.revision(), Continuation.withoutStores(servers), how.survivor(), how);
            change.groups().add(next);
            change.removedGroups().add(how.earlier());
            if (!how.isLossless()) {
                change.rescues().add(new Rescue(how.earlier(), 0, change.revision() - 1, change.revision()));
            }
            meta.catalog().streams().stream()
                    .filter(stream -> stream.sites().stream().anyMatch(site -> site.group() == how.earlier()))
                    .forEach(stream -> change.streams().add(continued(stream, how, next)));
        });
    }

    /** After a loss a move begins again: its target may have messages whose sequences the stream will give to others. */
    private static StreamRecord continued(StreamRecord stream, Continuation how, GroupRecord next) {
        UnaryOperator<Site> renamed = site -> site.group() == how.earlier()
                ? new Site(
                        site.copy(), next.id(), next.servers().stream().sorted().toList())
                : site;
        Move move = how.isLossless() ? stream.move() : null;
        return new StreamRecord(
                stream.account(),
                stream.created(),
                stream.config(),
                renamed.apply(stream.site()),
                move == null
                        ? null
                        : new Move(renamed.apply(move.target()), move.frozenAt(), move.since(), move.origin()),
                stream.evacuated());
    }
}
