package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;

/** Takes messages that belong to a batch, instead of the stream. Called on the lane. */
public interface BatchIntake {
    /** What a stream without batches does: it refuses them. */
    static BatchIntake refusing(Intake ingest) {
        return new BatchIntake() {
            @Override
            public void atomic(IncomingMessage message) {
                answer(message, JetStreamError.ATOMIC_PUBLISH_DISABLED.toError());
            }

            @Override
            public void fast(IncomingMessage message) {
                answer(message, JetStreamError.BATCH_PUBLISH_DISABLED.toError());
            }

            private void answer(IncomingMessage message, ApiError error) {
                ingest.refuse(message, error);
            }
        };
    }

    /** Takes a message with {@code Nats-Batch-Id}. The message is valid during the call only. */
    void atomic(IncomingMessage message);

    /** Takes a message whose reply subject ends with {@code .$FI}. The message is valid during the call only. */
    void fast(IncomingMessage message);

    /** The stream listens: batches that its last leader has left go on. */
    default void recover() {}

    /** The stream's configuration has changed. */
    default void streamUpdated() {}

    /** The stream ends: open batches are dropped, or left to the next leader. */
    default void close() {}
}
