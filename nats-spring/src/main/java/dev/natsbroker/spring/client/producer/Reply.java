package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.wire.SipHash;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.NatsMessage;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A reply to a publish, as it was read.
 *
 * @param fields the JSON of an acknowledgement; empty for any other reply
 * @param isOrdered whether the stream has checked the number of the message
 */
record Reply(PublishOutcome outcome, JsonValue fields, boolean isOrdered) {
    private static final String RUNS = "runs";
    private static final String PROOF = "proof";
    private static final String ORDERED = "ordered";
    private static final String PRODUCER = "producer";
    private static final String DUPLICATE = "duplicate";
    private static final int NO_RESPONDERS = 503;

    private Reply(PublishOutcome outcome, JsonValue fields) {
        this(outcome, fields, JsonValueUtils.readBoolean(fields, ORDERED));
    }

    static Reply of(Message message) {
        byte[] body = message.getData();
        if (body == null || body.length == 0) {
            return new Reply(ofEmpty(message), JsonValue.EMPTY_MAP);
        }
        try {
            return acknowledgement(message);
        } catch (JetStreamApiException e) {
            // jnats also makes an error of text that is no JSON.
            return new Reply(
                    e.getApiErrorCode() > 0 ? PublishFailure.of(e) : PublishFailure.NOT_A_STREAM, JsonValue.EMPTY_MAP);
        } catch (IOException | RuntimeException e) {
            return new Reply(
                    ofEmpty(message) instanceof PublishFailure status ? status : PublishFailure.NOT_A_STREAM,
                    JsonValue.EMPTY_MAP);
        }
    }

    private static Reply acknowledgement(Message message) throws IOException, JetStreamApiException {
        RunAck ack = new RunAck(message);
        return new Reply(new PublishOutcome.Stored(ack), ack.fields());
    }

    private static PublishOutcome ofEmpty(Message message) {
        if (!message.isStatusMessage()) {
            return new PublishOutcome.Staged();
        }
        return message.getStatus().getCode() == NO_RESPONDERS
                ? PublishFailure.NO_RESPONDERS
                : PublishFailure.NOT_A_STREAM;
    }

    /** Three numbers for each run of messages with consecutive sequences: the first message's number, its sequence, and their count. */
    List<Long> runs() {
        return JsonValueUtils.readLongList(fields, RUNS);
    }

    /** The sum of the tags of the messages in the runs. */
    long proof() {
        return JsonValueUtils.readLong(fields, PROOF, -1);
    }

    /** The session that the stream offers in the acknowledgement of an opening message, if it does. */
    @Nullable
    ProducerSession session(long name, PublishAck ack, Function<ProducerSession, PublishProtocol> protocol, long now) {
        JsonValue offer = JsonValueUtils.readObject(fields, PRODUCER);
        SipHash key = SipHash.parse(JsonValueUtils.readString(offer, "key"));
        return key == null || !isOrdered()
                ? null
                : new ProducerSession(name, key, ack, JsonValueUtils.readStringList(offer, "subjects"), protocol, now);
    }

    /** The acknowledgement of a duplicate, as the original has had it. */
    PublishAck ackAsOriginal() {
        return rewritten(fields, Map.of(DUPLICATE, JsonValue.FALSE));
    }

    /** The acknowledgement of another message of the runs. */
    PublishAck ackWithSequence(PublishAck first, long sequence) {
        return first instanceof RunAck run
                ? run.withSequence(sequence)
                : rewritten(fields, Map.of("seq", new JsonValue(sequence)));
    }

    /** The fields that an application is to see: none of the extensions, least of all the session's key. */
    static JsonValue shown(JsonValue fields, Map<String, JsonValue> changes) {
        Map<String, JsonValue> shown = new TreeMap<>(fields.map);
        shown.keySet().removeAll(Set.of(RUNS, PROOF, ORDERED, PRODUCER));
        shown.putAll(changes);
        return new JsonValue(shown);
    }

    private static PublishAck rewritten(JsonValue fields, Map<String, JsonValue> changes) {
        try {
            return new PublishAck(
                    new NatsMessage("ack", null, shown(fields, changes).serialize()));
        } catch (IOException | JetStreamApiException e) {
            throw new IllegalStateException("jnats has read this acknowledgement before", e);
        }
    }
}
