package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.runtime.Timers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A fast batch that is not committed yet, and its flow. Owned by the lane. */
final class FastBatch {
    private static final int FLOW_MAX = 500;

    final String id;
    final boolean gapOk;
    private final int clientFlow;
    Timers.@Nullable Timer timer;

    /** When its last message came, on the clock's monotonic scale. */
    long activeNanos;

    /** The number of its last message. */
    long last;

    /** The last sequence of the stream that it has got. */
    long streamSequence;

    /** The number up to which the client was told. */
    long acknowledged;

    private int flow;

    /** The reply subject of its last message, at the beginning of a buffer that is reused. */
    private byte[] reply = {};

    private int replyLength;

    FastBatch(String id, boolean gapOk, int clientFlow, int openBatches) {
        this.id = id;
        this.gapOk = gapOk;
        this.clientFlow = clientFlow;
        this.flow = openBatches > 1 ? 1 : Math.min(FLOW_MAX, clientFlow);
    }

    /** Reads what {@link #toText} has written. The publisher is to be told of all that is stored. */
    static FastBatch fromText(String text, int openBatches) {
        Iterator<String> fields = List.of(text.split(" ", -1)).iterator();
        FastBatch batch = new FastBatch(
                new String(Base64.getDecoder().decode(fields.next()), StandardCharsets.UTF_8),
                Boolean.parseBoolean(fields.next()),
                Integer.parseInt(fields.next()),
                openBatches);
        batch.last = Long.parseLong(fields.next());
        batch.acknowledged = batch.last;
        batch.streamSequence = Long.parseLong(fields.next());
        byte[] reply = Base64.getDecoder().decode(fields.next());
        batch.answerTo(reply, 0, reply.length);
        return batch;
    }

    /** One line with all that another leader needs. */
    String toText() {
        Base64.Encoder base64 = Base64.getEncoder();
        return base64.encodeToString(id.getBytes(StandardCharsets.UTF_8))
                + ' '
                + gapOk
                + ' '
                + clientFlow
                + ' '
                + last
                + ' '
                + streamSequence
                + ' '
                + base64.encodeToString(reply());
    }

    void answerTo(byte[] subject, int offset, int length) {
        reply = reply.length < length ? new byte[2 * length] : reply;
        System.arraycopy(subject, offset, reply, 0, length);
        replyLength = length;
    }

    byte[] reply() {
        return Arrays.copyOf(reply, replyLength);
    }

    /** How many messages there are between two acknowledgements. */
    int flow() {
        return flow;
    }

    /** Whether an acknowledgement is due; it and the flow are moved then. Several batches share what one alone may send. */
    boolean advance(int openBatches) {
        if (last < acknowledged + flow) {
            return false;
        }
        acknowledged += (last - acknowledged) / flow * flow;
        int target = Math.min(Math.max(1, FLOW_MAX / openBatches), clientFlow);
        if (flow < target) {
            flow = Math.min(flow * 2, target);
        } else if (flow > target) {
            flow = Math.max(flow / 2, target);
        }
        return true;
    }
}
