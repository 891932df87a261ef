package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.message.OutboundMessage;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The acks whose senders expect a confirmation. Each gets an empty reply as soon as its state change is durable. Owned by the lane. */
final class DoubleAcks {
    private static final byte[] NOTHING = {};
    private static final int[] NO_ENDS = {};

    private final ConsumerContext context;

    private @Nullable AsciiBuffer replies;
    private int[] ends = NO_ENDS;
    private int count;

    DoubleAcks(ConsumerContext context) {
        this.context = context;
    }

    void add(byte[] reply, int offset, int length) {
        AsciiBuffer texts = replies;
        if (texts == null) {
            texts = new AsciiBuffer();
            replies = texts;
        }
        texts.put(reply, offset, length);
        if (count == ends.length) {
            ends = Arrays.copyOf(ends, count * 2 + 1);
        }
        ends[count++] = texts.length();
    }

    /** Called when all acks so far are logged: sends the replies once the log is durable. */
    void answer() {
        AsciiBuffer texts = replies;
        if (texts == null) {
            return;
        }
        int[] answered = Arrays.copyOf(ends, count);
        replies = null;
        count = 0;
        context.whenDurable(() -> send(texts, answered));
    }

    private void send(AsciiBuffer texts, int[] answered) {
        OutboundMessage message = context.host.outbound();
        int start = 0;
        for (int end : answered) {
            message.to(texts.bytes(), start, end - start).body(NOTHING, NOTHING);
            context.host.publisher().publish(message);
            start = end;
        }
    }
}
