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
import org.jspecify.annotations.Nullable;

/** Writes messages to a NATS client. Called on the publishers' threads. */
final class ClientDelivery implements ClientSink, PackSink, Staging.DeliveryCounter {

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
        long number = count(subscription, target, batch);
        if (number < 0) {
            return false;
        }
        link.begin(target, batch);
        try {
            ClientMessages.append(target, message, subscription.sid(), session.receivesHeaders());
        } catch (OutOfMemoryError e) {
            link.outOfMemory(e);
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

    /** {@inheritDoc} A client that only watches must not set the pace of those that the messages are meant for. */
    @Override
    public long room(Subscription subscription, DeliveryBatch batch, @Nullable Runnable onRoom) {
        return subscription.isAddressee() ? link.roomForReader(batch, onRoom) : Long.MAX_VALUE;
    }

    /** Returns the delivery's number if the subscription has a limit, -1 beyond that limit, and otherwise a number that no limit has. */
    private long count(Subscription subscription, Staging target, DeliveryBatch batch) {
        if (batch == link.loop().batch()) {
            return subscription.countDelivery(true);
        }
        // A member that sets a limit meanwhile would discard its surplus, which no other member of the group gets.
        if (subscription.deliveredMax() == 0 && subscription.queue() == null) {
            target.countLater(subscription, this);
            return Long.MAX_VALUE;
        }
        target.countNow();
        return subscription.countDelivery(false);
    }

    @Override
    public int countDeliveries(Subscription subscription, int count) {
        long surplus = subscription.countAccepted(count);
        if (surplus >= 0) {
            link.loop().run(() -> session.subscriptionDone(subscription));
        }
        return (int) Math.max(0, surplus);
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
        target.countNow();
        link.begin(target, batch);
        try {
            ClientMessages.append(target, message, subscription.sid(), true);
        } catch (OutOfMemoryError e) {
            link.outOfMemory(e);
            return;
        }
        target.countAs(message, count, bodyBytes);
        subscription.noteReplyOf(message);
        countDeliveries(subscription, count);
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
