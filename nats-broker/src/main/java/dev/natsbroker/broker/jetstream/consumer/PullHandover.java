package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.message.OutboundMessage;
import java.nio.charset.StandardCharsets;

/**
 * Sends the waiting pull requests of a consumer with one replica on to the next leader of its stream. On nats-server such a consumer never changes
 * its leader, so some clients take the status for that as a failure. Owned by the lane.
 */
final class PullHandover {
    static final String LEADERSHIP_CHANGE = "409 Leadership Change";

    private final ConsumerContext context;
    private final StatusMessages statuses;
    private final byte[] awaited;
    private final byte[] subject;
    private final long lastConsumer;
    private final long lastStream;

    PullHandover(ConsumerContext context, StatusMessages statuses) {
        String ofStream = "$JS.API.CONSUMER.MSG.NEXT." + context.streamName;
        this.context = context;
        this.statuses = statuses;
        this.lastConsumer = context.state.deliveredConsumer();
        this.lastStream = context.cursor.position() - 1;
        this.awaited = ofStream.getBytes(StandardCharsets.UTF_8);
        this.subject = (ofStream + '.' + context.name).getBytes(StandardCharsets.UTF_8);
    }

    /** Only after a planned transfer does the successor go on exactly where this server has stopped. */
    static boolean appliesTo(ConsumerContext context) {
        return context.host.isWithdrawn()
                && !context.config().isPush()
                && context.config().replicasIn(context.stream.config()) == 1;
    }

    /** Ends the request if no successor appears in time, or if this server stops. */
    void passOn(PullRequest request) {
        context.host.awaitReceiver(awaited, 0, () -> forward(request), () -> end(request, LEADERSHIP_CHANGE));
    }

    private boolean forward(PullRequest request) {
        long now = context.clock.nanoTime();
        if (request.isExpired(now)) {
            end(request, "408 Request Timeout");
            return true;
        }
        if (!context.host.isServed(subject)) {
            return false;
        }
        long nanos = request.asked.expiresNanos == 0 ? 0 : request.expiresNanos - now;
        byte[] rest = request.asked.rest(request.messagesLeft, request.bytesLeft, nanos);
        if (request.hasHeartbeat()) { // the successor begins a whole interval
            statuses.heartbeat(request.reply, lastConsumer, lastStream, new byte[0]);
        }
        OutboundMessage message = context.host.outbound().to(subject, 0, subject.length);
        message.reply(request.reply, 0, request.reply.length);
        message.body(request.importer == null ? new byte[0] : request.importer.headers(), rest);
        return context.host.requester().publish(message) > 0;
    }

    private void end(PullRequest request, String line) {
        statuses.sendWithRest(request.reply, line, request.messagesLeft, request.bytesLeft);
    }
}
