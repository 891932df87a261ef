package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.StreamImport;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import org.jspecify.annotations.Nullable;

/**
 * Passes publishes to their partitions. That happens on the publisher's thread, as does the wait for a partition that is not open, so that no
 * message of a connection overtakes another. Owned by the thread of its router.
 */
final class PartitionDelivery {
    private final Router router;
    private final Message published = new Message();
    private final OutboundMessage routed = new OutboundMessage();

    PartitionDelivery(Router router) {
        this.router = router;
    }

    /** Returns whether the partition has the message or will get it, or the publisher has been answered. */
    boolean deliver(
            Message message,
            PartitionSink stream,
            @Nullable StreamImport imported,
            MessageSource source,
            @Nullable TracedDelivery tracer) {
        if (imported == null) {
            view(message);
            if (source.hidesReply()) { // the partition may be on a server that does not know the gateway's prefix
                published.moveReply(-MessageSource.HIDDEN_REPLY_LENGTH);
            }
        } else {
            view(imported.admit(message, stream));
            byte[] subject = router.batch().subjectSpace(imported.subjects().spaceFor(message.subjectLength()));
            published.subject(
                    subject,
                    0,
                    imported.subjects()
                            .map(message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), subject));
        }
        return (tracer != null && tracer.trace().isOnly()) || route(stream, tracer != null);
    }

    private boolean route(PartitionSink stream, boolean isTraced) {
        MatchCache matchCache = router.cacheOf(stream.account());
        if (stream.refuses(published)) {
            router.answerNoResponders(published, matchCache);
            return true;
        }
        if (!stream.address(published, routed)) {
            return false;
        }
        routed.reply(published.buffer(), published.replyOffset(), published.replyLength())
                .openBody(published.headersLength(), published.bodyLength() - published.headersLength())
                .put(published.buffer(), published.bodyOffset(), published.bodyLength())
                .close();
        return router.publish(
                        isTraced ? TracedDelivery.disabled(routed.view()) : routed.view(),
                        matchCache,
                        MessageSource.PARTITIONING)
                > 0;
    }

    private void view(Message message) {
        published.point(message.buffer(), 0, 0, message.replyOffset(), message.replyLength());
        published.subject(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        published.body(message.bodyOffset(), message.headersLength(), message.bodyLength());
    }
}
