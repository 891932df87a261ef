package dev.natsbroker.spring.core;

import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The acknowledgement of one of the messages that a server has acknowledged together. The client library makes an acknowledgement only by
 * parsing JSON, which costs as much as publishing, so the others are clones of the one that was parsed. Does not change once it is handed out.
 */
final class RunAck extends PublishAck implements Cloneable {
    private static final String RUNS = "runs";
    private static final String PROOF = "proof";

    private long sequence;

    RunAck(Message reply) throws IOException, JetStreamApiException {
        super(reply);
        this.sequence = super.getSeqno();
    }

    /** The numbers in the field {@code runs} of the server's reply. */
    List<Long> runs() {
        return JsonValueUtils.readLongList(jv, RUNS);
    }

    /** The sum of the tags of the messages in the runs, as the reply has it. */
    long proof() {
        return JsonValueUtils.readLong(jv, PROOF, -1);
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
        Map<String, JsonValue> fields = new TreeMap<>(Objects.requireNonNull(jv).map);
        fields.remove(RUNS);
        fields.remove(PROOF);
        fields.put("seq", new JsonValue(sequence));
        return new JsonValue(fields);
    }

    @Override
    public String toString() {
        return getJv().toString(PublishAck.class);
    }
}
