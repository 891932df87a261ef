package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the route for a reply from another cluster that has overtaken the requester's interest. Any thread. */
final class ReplyRoutes {
    private ReplyRoutes() {}

    /** See {@link Routes#linkForReply}. */
    static @Nullable LinkSink linkForReply(Message reply, MatchCache receivers, List<Route> open) {
        byte[] buffer = reply.subjectBuffer();
        int offset = reply.subjectOffset() + MessageSource.HIDDEN_REPLY_LENGTH;
        int length = reply.subjectLength() - MessageSource.HIDDEN_REPLY_LENGTH;
        RouteLink found = null;
        for (int i = 0; i < open.size(); i++) {
            Route route = open.get(i);
            RouteLink link = GatewayReplies.isFor(reply, route.shortName()) ? route.linkOf(receivers.account()) : null;
            if (link == null) {
                continue;
            }
            if (Router.plainSubscription(link, buffer, offset, length, receivers) != null) {
                return null;
            }
            // If the pool sizes differ there are two routes: messages go to the one that carries the remote server's
            // interest.
            if (found == null || link.remote().size() > 0) {
                found = link;
            }
        }
        if (found == null || !Subjects.isValidPublish(buffer, offset, length)) {
            return null;
        }
        return found.route().mayCarry(Arrays.copyOfRange(buffer, offset, offset + length)) ? found : null;
    }
}
