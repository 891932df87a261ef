package dev.natsbroker.broker.jetstream.stream.read;

import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;

/** Tracks how much of a batch was sent, in this step and in total. A step is short enough not to delay other clients. Owned by the lane. */
final class BatchStep {
    private static final int MESSAGES_MAX = 256;
    private static final long BYTES_MAX = 256 << 10;

    private final StreamContext context;
    private final byte[] reply;
    private final long messagesMax;
    private final long bytesMax;
    private long messages;
    private long bytes;
    private int looks;
    private long bytesBefore;

    /** @param messagesMax how many messages the batch may have */
    BatchStep(StreamContext context, MessageGetRequest request, long messagesMax, byte[] reply) {
        this.context = context;
        this.reply = reply;
        this.messagesMax = messagesMax;
        this.bytesMax =
                request.maxBytes() > 0 ? request.maxBytes() : context.host().maxPending();
    }

    /** Begins a step; returns whether the requester still has interest. */
    boolean begin() {
        looks = 0;
        bytesBefore = bytes;
        return context.host().publisher().hasInterest(reply, 0, reply.length);
    }

    /** Counts an examined message, sent or not; returns whether the step's budget is used up. */
    boolean isOver() {
        return looks++ == MESSAGES_MAX || bytes - bytesBefore >= BYTES_MAX;
    }

    void sent(StoredMessage message) {
        messages++;
        bytes += (long) message.subjectLength() + message.headersLength() + message.payloadLength();
    }

    long messages() {
        return messages;
    }

    /** Whether the batch has reached its limits. */
    boolean isFull() {
        return messages >= messagesMax || bytes >= bytesMax;
    }
}
