package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.runtime.Timers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A fast batch that is not committed yet, with its flow control state. Owned by the lane. */
final class FastBatch {
    private static final int FLOW_MAX = 500;

    final String id;
    final boolean gapOk;
    private final int clientFlow;
    Timers.@Nullable Timer timer;

    /** When its last message arrived, by the monotonic clock. */
    long activeNanos;

    /** The number of its last message, unsigned. */
    long last;

    /** The last stream sequence assigned to it. */
    long streamSequence;

    /** The highest batch sequence acknowledged to the client. */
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

    /** Parses the output of {@link #toText}. Everything stored is still to be acknowledged to the publisher. */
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

    /** Serializes the state that a new leader needs, as one line. */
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
        if (reply.length < length) {
            reply = new byte[2 * length];
        }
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

    /** Returns whether an acknowledgement is due, and if so advances it and adjusts the flow. Concurrent batches share the window of a single one. */
    boolean advance(int openBatches) {
        long unacknowledged = last - acknowledged;
        if (Long.compareUnsigned(unacknowledged, flow) < 0) {
            return false;
        }
        acknowledged += unacknowledged - Long.remainderUnsigned(unacknowledged, flow);
        int target = Math.min(Math.max(1, FLOW_MAX / openBatches), clientFlow);
        if (flow < target) {
            flow = Math.min(flow * 2, target);
        } else if (flow > target) {
            flow = Math.max(flow / 2, target);
        }
        return true;
    }
}
