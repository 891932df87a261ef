package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;

/**
 * Thrown when a message cannot be read, and must not be treated as deleted: the disk has failed the read, other replicas may have it, or it is the
 * damaged last message of its subject. The store has reported that. A replica without a leader also throws it for an expired message.
 */
public final class MissingMessageException extends JetStreamException {
    private static final long serialVersionUID = 1L;

    public MissingMessageException() {
        super(JetStreamError.CLUSTER_NOT_AVAILABLE.toException().error());
    }

    private MissingMessageException(ApiError error) {
        super(error);
    }

    /** The disk has failed a read. Clients get error 10008, after which they try again. */
    public static MissingMessageException unreadable(Throwable cause) {
        ApiError general = JetStreamError.CLUSTER_NOT_AVAILABLE.toError();
        return new MissingMessageException(new ApiError(
                general.code(),
                general.errCode(),
                general.description() + ": the stream cannot read its files: " + FailureText.of(cause)));
    }

    /** The last message of a subject is lost. */
    public static MissingMessageException damaged(long sequence) {
        return new MissingMessageException(JetStreamError.STREAM_GENERAL_ERROR.with(
                "message " + sequence + " is damaged: publish a new one to its subject, or purge that subject"));
    }

    /** Whether a later attempt would end in the same way. */
    public boolean isDamaged() {
        return error().is(JetStreamError.STREAM_GENERAL_ERROR);
    }
}
