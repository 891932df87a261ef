package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.ShadowLink;
import dev.natsbroker.broker.account.ShadowSink;
import dev.natsbroker.broker.account.StreamImport;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeferredSink;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.DeliveryDenial;
import dev.natsbroker.broker.message.HeaderEdit;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.QueueNames;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.trace.Trace;
import dev.natsbroker.broker.trace.TraceHeaders;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Delivers a traced message to the receivers that {@link RemoteDelivery} has chosen, or only checks whether they would accept it, and records
 * the result in the trace. Owned by the thread of {@code batch}.
 *
 * @param account the account that the message is in now
 */
record TracedDelivery(Trace trace, String account, MessageSource source, DeliveryBatch batch) {
    /** Records a subscription of the publisher itself that is skipped because echo is disabled. */
    void skipped(Subscription subscription) {
        TracedConnection client =
                subscription.isOfReceiver() ? subscription.sink().traced() : null;
        if (client != null) {
            trace.delivered(client, account, subscription, DeliveryDenial.NO_ECHO);
        }
    }

    /** Returns whether the receiver accepts the message, or would accept it. */
    boolean offer(Message message, Subscription subscription) {
        if (!(subscription.sink() instanceof ShadowSink shadow)) {
            return offer(message, subscription, subscription, account);
        }
        StreamImport imported = shadow.imported();
        Message there = export(imported.admit(message, shadow.receiver().sink()), imported);
        Subscription receiver = shadow.receiver();
        if (imported.allowsTrace()) {
            return offer(there, receiver, subscription, imported.importer().name());
        }
        return !trace.isOnly()
                && receiver.sink().deliver(shadow.isInternal() ? disabled(there) : there, receiver, batch);
    }

    private boolean offer(Message message, Subscription receiver, Subscription shown, String owner) {
        MessageSink sink = receiver.sink();
        if (sink instanceof DeferredSink deferred && !receiver.isClosed()) {
            // A stored message must not be traced again on each delivery.
            deferred.deliverTraced(disabled(message), batch, trace.isOnly(), trace.awaitStream());
            return true;
        }
        TracedConnection client = sink.traced();
        if (client == null) {
            return !trace.isOnly() && sink.deliver(message, receiver, batch);
        }
        DeliveryDenial denial = deliver(message, receiver);
        trace.delivered(client, owner, shown, denial);
        return denial == null;
    }

    private @Nullable DeliveryDenial deliver(Message message, Subscription receiver) {
        long max = receiver.deliveredMax();
        if (receiver.isClosed() || (max > 0 && receiver.delivered() >= max)) {
            return DeliveryDenial.SUBSCRIPTION_CLOSED;
        }
        if (receiver.sink().denies(message, receiver)) {
            if (receiver.isAddressee()) {
                batch.denied();
            }
            return DeliveryDenial.SUBSCRIPTION_DENIES;
        }
        return trace.isOnly() || receiver.sink().deliver(message, receiver, batch)
                ? null
                : DeliveryDenial.CONNECTION_CLOSED;
    }

    /** Returns whether the other server accepts the message. */
    boolean forward(Message message, LinkSink link, QueueNames queues) {
        if (link instanceof ShadowLink shadow) {
            return forwardImported(message, shadow, queues);
        }
        TracedConnection server = Objects.requireNonNull(link.traced());
        String hop = trace.nextHop();
        Message onward = withHop(message, hop);
        DeliveryDenial denial =
                trace.isOnly() && !server.takesTraces() ? DeliveryDenial.WOULD_BE_DELIVERED : link.denialOf(onward);
        if (denial == DeliveryDenial.TOO_LARGE && !trace.isOnly()) {
            Message untraced = TraceHeaders.REMOVE.copy(message, new OutboundMessage());
            boolean isTaken = link.forward(untraced, source, queues, batch);
            trace.forwarded(server, account, hop, isTaken ? DeliveryDenial.TRACE_TOO_LARGE : denial);
            return isTaken;
        }
        if (denial == null && !link.forward(onward, source, queues, batch)) {
            denial = DeliveryDenial.CONNECTION_CLOSED;
        }
        trace.forwarded(
                server,
                server.kind() == ConnectionKind.LEAF ? account : "",
                hop,
                denial == null && !server.takesTraces() ? DeliveryDenial.TRACE_ENDS : denial);
        return denial == null;
    }

    /** The trace ends here: the leaf node would publish trace events in the importing account, on a subject chosen by another account. */
    private boolean forwardImported(Message message, ShadowLink shadow, QueueNames queues) {
        StreamImport imported = shadow.imported();
        LinkSink link = shadow.link();
        Message there = disabled(export(message, imported));
        DeliveryDenial denial = link.denialOf(there);
        if (denial == null && !trace.isOnly() && !link.forward(there, source, queues, batch)) {
            denial = DeliveryDenial.CONNECTION_CLOSED;
        }
        if (imported.allowsTrace()) {
            trace.forwarded(
                    Objects.requireNonNull(link.traced()), imported.importer().name(), "", denial);
        }
        return denial == null;
    }

    /** A view of the same bytes, under the subject in the importing account. */
    private Message export(Message message, StreamImport imported) {
        byte[] subject =
                imported.subjects().map(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        trace.exported(imported.importer().name(), subject);
        Message there = new Message();
        there.point(message.buffer(), 0, 0, message.replyOffset(), message.replyLength());
        there.subject(subject, 0, subject.length);
        if (message.isShownAsAnother()) {
            there.shownAs(message.shownBuffer(), message.shownOffset(), message.shownLength());
        }
        there.body(message.bodyOffset(), message.headersLength(), message.bodyLength());
        there.tail(message.tailBuffer(), message.tailOffset(), message.tailLength());
        there.origin(message.origin());
        return there;
    }

    private Message withHop(Message message, String hop) {
        // A route restores the hidden part of the reply subject, so the copy must include it.
        int hidden = source.hidesReply() ? MessageSource.HIDDEN_REPLY_LENGTH : 0;
        message.moveReply(-hidden);
        Message copy = HeaderEdit.setting(TraceHeaders.HOP, hop).copy(message, new OutboundMessage());
        message.moveReply(hidden);
        copy.moveReply(hidden);
        return copy;
    }

    /** A copy of {@code message} that no server traces. */
    static Message disabled(Message message) {
        return TraceHeaders.DISABLE.copy(message, new OutboundMessage());
    }
}
