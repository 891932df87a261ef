package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.ClientLibrary;
import dev.natsbroker.spring.client.wire.Ascii;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.NatsMessage;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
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

    static void check() throws IOException, JetStreamApiException {
        RunAck first = new RunAck(reply(1));
        PublishAck clone = first.withSequence(2);
        PublishAck parsed = new PublishAck(reply(2));
        ClientLibrary.require(
                first.getSeqno() == 1
                        && clone.getSeqno() == parsed.getSeqno()
                        && clone.getStream().equals(parsed.getStream())
                        && JsonValueUtils.readLong(clone.getJv(), "seq", 0) == parsed.getSeqno(),
                "a cloned acknowledgement differs from a parsed one");
    }

    private static Message reply(int sequence) {
        return new NatsMessage("ack", null, Ascii.bytes("{\"stream\":\"S\",\"seq\":" + sequence + "}"));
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
