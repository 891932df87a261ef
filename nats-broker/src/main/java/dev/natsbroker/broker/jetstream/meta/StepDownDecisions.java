package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Changes the leaders of single streams, using {@link SiblingGroups}. Used by the meta leader, on the control lane; see
 * {@link MetaGroup#decide}.
 *
 * @param meta the inputs of the decisions
 */
public record StepDownDecisions(MetaContext meta) {
    /**
     * A stream that another server is to lead.
     *
     * @param key the stream
     * @param copy the number of its current copy: the request is rejected if it has moved meanwhile
     * @param server the next leader
     */
    public record Request(StreamKey key, long copy, String server) {}

    /**
     * A group that a step-down has transferred.
     *
     * @param group its id
     * @param server its new leader
     */
    public record Home(long group, String server) {}

    /** Makes the leader of a group its home, so that the step-down lasts. Fails with 10008 unless that server is known to lead it. */
    public CompletableFuture<Long> changeHome(Home home) {
        return meta.group().decide(change -> {
            if (!home.server.equals(meta.livePeers().leaderOf(home.group))) {
                throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
            }
            changeHome(meta.catalog().groups().get(home.group), home.server, change);
        });
    }

    private static void changeHome(@Nullable GroupRecord group, String server, CatalogChange change) {
        if (group != null && !group.home().equals(server)) {
            change.groups().add(group.withHome(server));
        }
    }

    /** Creates a sibling group for the server to lead, unless there is an empty one or there are enough. */
    public CompletableFuture<Long> addGroup(Request request) {
        return meta.group().decide(change -> {
            SiblingGroups siblings = siblingsOf(request);
            if (siblings.unused() == null && siblings.mayGrow()) {
                change.groups().add(new GroupRecord(change.revision(), siblings.presentStores(), request.server));
            }
        });
    }

    /** Starts a move in place to a sibling that the server leads. */
    public CompletableFuture<Long> begin(Request request) {
        return meta.group().decide(change -> {
            SiblingGroups siblings = siblingsOf(request);
            GroupRecord group = siblings.ledBy(request.server);
            if (group == null) {
                throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
            }
            changeHome(group, request.server, change);
            StreamRecord stream = siblings.stream();
            Assignment target = stream.assignment().continuedAs(change.revision(), group.id());
            change.streams()
                    .add(stream.moving(Move.inPlaceTo(target, meta.clock().now(), stream.config())));
        });
    }

    private SiblingGroups siblingsOf(Request request) {
        StreamRecord stream = meta.catalog().require(request.key);
        if (stream.assignment().copy() != request.copy || stream.move() != null) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        return new SiblingGroups(meta.catalog(), meta.livePeers(), stream);
    }
}
