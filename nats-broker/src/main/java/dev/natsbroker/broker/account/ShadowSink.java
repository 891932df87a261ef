package dev.natsbroker.broker.account;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.SubjectPairing;
import org.jspecify.annotations.Nullable;

/** Delivers imported messages to a subscription, under their subject in the subscription's account. Thread-safe. */
public record ShadowSink(Subscription receiver, StreamImport imported) implements MessageSink {

    @Override
    public boolean deliver(Message exported, Subscription shadow, DeliveryBatch batch) {
        Message message = imported.admit(exported, receiver.sink());
        if (message
                .isShownAsAnother()) { // a message delivered by a consumer keeps the subject that it was stored under
            return receiver.sink().deliver(message, receiver, batch);
        }
        SubjectPairing subjects = imported.subjects();
        byte[] here = batch.subjectSpace(subjects.spaceFor(message.subjectLength()));
        message.shownAs(
                here, 0, subjects.map(message.subjectBuffer(), message.subjectOffset(), message.subjectLength(), here));
        try {
            return receiver.sink().deliver(message, receiver, batch);
        } finally {
            message.shownAs(here, 0, 0); // restored for the next receiver
        }
    }

    @Override
    public long room(Subscription shadow, DeliveryBatch batch, @Nullable Runnable onRoom) {
        return receiver.sink().room(receiver, batch, onRoom);
    }

    @Override
    public boolean isInternal() {
        return receiver.sink().isInternal();
    }
}
