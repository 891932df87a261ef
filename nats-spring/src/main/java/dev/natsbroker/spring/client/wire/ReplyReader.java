package dev.natsbroker.spring.client.wire;

import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import io.nats.client.support.IncomingHeadersProcessor;
import io.nats.client.support.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the messages of a {@link ReplyReceiver} where the {@link InboundFilter} has parsed their heads anyway, which saves a second parse and the
 * way through a dispatcher. It takes also the long and the repaired ones, or a request's second reply could overtake its first. Owned by the reader
 * thread.
 */
final class ReplyReader {
    private static final int LINE_END = 2;

    /** No server allows more. jnats decides about a greater size, before memory is allocated for it. */
    private static final int PAYLOAD_MAX = 64 * 1024 * 1024;

    private final Supplier<@Nullable ReplyReceiver> receivers;
    private final List<Reply> whole = new ArrayList<>();
    private @Nullable ReplyReceiver receiver;
    private @Nullable Reply partial;

    /** How many bytes of the partial reply's payload and line end have arrived. */
    private int arrived;

    private byte[] lastBlock = {};

    /** The headers in the last block, once that has come twice. Read-only, because replies share them. */
    private @Nullable Headers repeated;

    /** {@code receivers} gives null until the connection has a receiver. */
    ReplyReader(Supplier<@Nullable ReplyReceiver> receivers) {
        this.receivers = receivers;
    }

    boolean takes(ControlLine line) {
        if (!line.isMessage() || !line.subjectEndsWith(ReplyReceiver.MARK) || line.payloadSize() > PAYLOAD_MAX) {
            return false;
        }
        if (receiver == null) {
            receiver = receivers.get();
        }
        byte[] sid = receiver == null ? null : receiver.sid();
        return sid != null && line.hasSid(sid);
    }

    /** Begins a reply whose readable head, and perhaps its payload, ends at {@code to}. */
    void begin(ControlLine line, byte[] bytes, int to) {
        Reply reply = new Reply(line.subject(), new byte[line.payloadSize()], line.messageSize());
        int payload = line.end() + line.headerSize();
        if (line.hasHeaders()) {
            readHeaders(bytes, line.end(), payload, reply);
        }
        partial = reply;
        arrived = 0;
        append(bytes, payload, to);
    }

    private void readHeaders(byte[] bytes, int from, int to, Reply reply) {
        boolean isRepeated = Arrays.equals(lastBlock, 0, lastBlock.length, bytes, from, to);
        if (isRepeated && repeated != null) {
            reply.setHead(repeated, null);
            return;
        }
        lastBlock = Arrays.copyOfRange(bytes, from, to);
        IncomingHeadersProcessor parsed = new IncomingHeadersProcessor(lastBlock);
        Headers headers = parsed.getHeaders();
        repeated = isRepeated && headers != null && parsed.getStatus() == null ? new Headers(headers, true) : null;
        reply.setHead(repeated == null ? headers : repeated, parsed.getStatus());
    }

    /** Whether the next bytes belong to a reply. */
    boolean isInReply() {
        return partial != null;
    }

    /** Takes further bytes of the payload and its line end. */
    void append(byte[] bytes, int from, int to) {
        Reply reply = Objects.requireNonNull(partial);
        byte[] payload = reply.getData();
        if (arrived < payload.length) {
            System.arraycopy(bytes, from, payload, arrived, Math.min(to - from, payload.length - arrived));
        }
        arrived += to - from;
        if (arrived == payload.length + LINE_END) {
            whole.add(reply);
            partial = null;
        }
    }

    /** Passes the whole replies on. */
    void deliver() {
        for (int i = 0; i < whole.size(); i++) {
            Reply reply = whole.get(i);
            Objects.requireNonNull(receiver).receive(reply, reply.size);
        }
        whole.clear();
    }

    private static final class Reply extends NatsMessage {
        final long size;
        private @Nullable Status status;

        Reply(String subject, byte[] payload, long size) {
            super(subject, null, payload);
            this.size = size;
        }

        void setHead(@Nullable Headers parsed, @Nullable Status ofServer) {
            headers = parsed;
            status = ofServer;
        }

        @Override
        public boolean isStatusMessage() {
            return status != null;
        }

        @Override
        public @Nullable Status getStatus() {
            return status;
        }
    }
}
