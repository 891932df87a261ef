package dev.natsbroker.spring.client.producer;

import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.support.JsonValue;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;

/**
 * The acknowledgement of one of the messages that a server has acknowledged together. jnats makes an acknowledgement only by parsing JSON, which
 * costs as much as publishing, so the others are clones of the one that was parsed. Does not change once it is handed out.
 */
final class RunAck extends PublishAck implements Cloneable {
    private long sequence;

    RunAck(Message reply) throws IOException, JetStreamApiException {
        super(reply);
        this.sequence = super.getSeqno();
    }

    /** All fields of the server's reply. */
    JsonValue fields() {
        return Objects.requireNonNull(super.getJv());
    }

    RunAck withSequence(long other) {
        try {
            RunAck copy = (RunAck) clone();
            copy.sequence = other;
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public long getSeqno() {
        return sequence;
    }

    /** The fields of a single acknowledgement. */
    @Override
    public JsonValue getJv() {
        return Reply.shown(fields(), Map.of("seq", new JsonValue(sequence)));
    }

    @Override
    public String toString() {
        return getJv().toString(PublishAck.class);
    }
}
