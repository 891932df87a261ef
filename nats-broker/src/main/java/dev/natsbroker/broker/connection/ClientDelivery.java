package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.link.OutboundLink;
import dev.natsbroker.broker.link.Staging;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.PackSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;

/** Writes messages to a NATS client. Called on the publishers' threads. */
final class ClientDelivery implements ClientSink, PackSink {

    private final ClientConnection connection;
    private final ClientSession session;
    private final Login login;
    private final OutboundLink link;

    ClientDelivery(ClientConnection connection, ClientSession session, Login login) {
        this.connection = connection;
        this.session = session;
        this.login = login;
        this.link = connection.link();
    }

    @Override
    public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
        if (subscription.isClosed() || connection.isClosing()) {
            return false;
        }
        if (denies(message, subscription)) {
            if (subscription.isAddressee()) {
                batch.denied();
                reportDenial(message);
            }
            return false;
        }
        Staging target = link.staging(batch);
        if (!link.hasSpace(target, batch)) {
            return false;
        }
        long number = subscription.countDelivery(batch == link.loop().batch());
        if (number < 0) {
            return false;
        }
        link.begin(target, batch);
        try {
            ClientMessages.append(target, message, subscription.sid(), session.receivesHeaders());
        } catch (OutOfMemoryError e) {
            link.outOfMemory();
            return false;
        }
        session.traceDelivery(message, subscription);
        if (message.hasReply()) {
            login.replyReceived(message);
            subscription.noteReplyOf(message);
        }
        if (number == subscription.deliveredMax()) {
            link.loop().run(() -> session.subscriptionDone(subscription));
        }
        return true;
    }

    /** Only this server knows the user. */
    private void reportDenial(Message message) {
        if (message.isShownAsAnother() && message.hasReply()) {
            String subject = Subjects.quote(message.shownBuffer(), message.shownOffset(), message.shownLength());
            String text = "A consumer's message on " + subject
                    + " is not delivered, because the user's permissions deny it. Allow the subject, or exclude it by the consumer's filter";
            connection.refused(
                    Level.WARN, connection.denial(RefusalCause.DELIVERY_DENIED).of(text));
        }
    }

    @Override
    public int packBytesMax(Message address, Subscription subscription, DeliveryBatch batch) {
        boolean actsOnEachMessage = subscription.deliveredMax() > 0
                || login.checksEachDelivery()
                || !session.receivesHeaders()
                || session.isTraced();
        if (actsOnEachMessage || subscription.isClosed() || connection.isClosing()) {
            return 0;
        }
        return Math.min(session.maxPayload(), link.packSpace(batch));
    }

    @Override
    public void deliverPack(Message message, int count, int bodyBytes, Subscription subscription, DeliveryBatch batch) {
        Staging target = link.staging(batch);
        link.begin(target, batch);
        try {
            ClientMessages.append(target, message, subscription.sid(), true);
        } catch (OutOfMemoryError e) {
            link.outOfMemory();
            return;
        }
        target.countAs(message, count, bodyBytes);
        subscription.noteReplyOf(message);
        if (subscription.countAccepted(count)) {
            link.loop().run(() -> session.subscriptionDone(subscription));
        }
    }

    @Override
    public boolean denies(Message message, Subscription subscription) {
        return !login.mayReceive(message, subscription);
    }

    @Override
    public TracedConnection traced() {
        return connection.traced();
    }
}
