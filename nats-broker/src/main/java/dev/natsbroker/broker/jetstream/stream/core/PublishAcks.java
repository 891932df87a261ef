package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ErrorCauses;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Writes the acknowledgements of one stream as JSON: its name and the sequence, or an error (ADR-22). Owned by the lane. */
final class PublishAcks {
    static final String ORDERED_FIELD = ",\"ordered\":true";
    static final String DUPLICATE_FIELD = ",\"duplicate\": true"; // the space is a quirk of the protocol

    private static final byte[] END = {'}'};
    private static final byte[] DUPLICATE_END = ascii(DUPLICATE_FIELD + '}');

    static final byte[] NO_REPLY = {};

    private static final byte[] NOTHING = {};
    private static final byte[] NO_RESPONDERS = ascii("NATS/1.0 503\r\n\r\n");
    private static final byte[] TOO_MANY = ascii("NATS/1.0 429 Too Many Requests\r\n\r\n");

    private final StreamContext context;
    private final StreamHost host;
    private final byte[] start;
    private final String errorEnd;
    private final AckRuns runs = new AckRuns();

    PublishAcks(StreamContext context) {
        this.context = context;
        this.host = context.host();
        String name = GoJson.compactText(context.config().name());
        errorEnd = ",\"stream\":" + name + ",\"seq\":0}";
        start = ascii(startOf(context.config().name()));
    }

    private String startOf(String stream) {
        String domain = host.domain();
        return "{\"stream\":" + GoJson.compactText(stream)
                + (domain == null ? "" : ",\"domain\":" + GoJson.compactText(domain)) + ",\"seq\":";
    }

    /** Acknowledges a message, or holds the acknowledgement until {@link #flush} if the publisher takes {@linkplain AckRuns runs}; returns whether. */
    boolean collect(long sequence, boolean isOrdered, byte[] reply, int offset, int length) {
        if (runs.add(sequence, isOrdered, reply, offset, length)) {
            return true;
        }
        flush();
        if (runs.start(sequence, isOrdered, reply, offset, length)) {
            return true;
        }
        send(sequence, END, reply, offset, length);
        return false;
    }

    /** Sends what is held. Every other response does so first, and thus keeps its place. */
    void flush() {
        if (!runs.isEmpty()) {
            OutboundMessage message = host.outbound();
            runs.drainTo(message, start);
            host.publisher().publish(message);
        }
    }

    void duplicate(long sequence, byte[] reply, int offset, int length) {
        send(sequence, DUPLICATE_END, reply, offset, length);
    }

    void duplicateIn(String stream, long sequence, byte[] reply, int offset, int length) {
        send(NOTHING, ascii(startOf(stream) + sequence + DUPLICATE_FIELD + '}'), reply, offset, length);
    }

    /** Acknowledges with further fields after the sequence, e.g. {@code ,"val":"3"}. */
    void stored(long sequence, @Nullable String furtherFields, byte[] reply, int offset, int length) {
        send(sequence, furtherFields == null ? END : ascii(furtherFields + "}"), reply, offset, length);
    }

    /** Counts a rejection, and responds with {@code error} instead of a sequence (reply length 0: the publisher expects no response). */
    void refused(ApiError error, byte[] reply, int offset, int length) {
        reject(error, NOTHING, text(error), reply, offset, length);
    }

    /** Rejects a message that arrived while the backlog was full. */
    void tooMany(byte[] reply, int offset, int length) {
        ApiError error = JetStreamError.STREAM_TOO_MANY_REQUESTS.toError();
        reject(error, TOO_MANY, text(error), reply, offset, length);
    }

    /** Sends the no-responders status, as if there were no stream; clients retry after it. */
    void noResponders(byte[] reply, int offset, int length) {
        reject(JetStreamError.CLUSTER_NOT_AVAILABLE.toError(), NO_RESPONDERS, NOTHING, reply, offset, length);
    }

    /** Rejects a message of a fast batch, whose protocol has another form for errors. */
    void refusedInBatch(ApiError error, long number, byte[] reply) {
        String text = "{\"type\":\"err\",\"seq\":" + Long.toUnsignedString(number) + ",\"error\":"
                + GoJson.compactText(error) + '}';
        reject(error, NOTHING, ascii(text), reply, 0, reply.length);
    }

    private void reject(ApiError error, byte[] headers, byte[] payload, byte[] reply, int offset, int length) {
        RefusalCause cause = ErrorCauses.ofPublish(error);
        context.refused(levelOf(cause), cause, "refuses a message: " + error);
        if (length > 0) {
            send(headers, payload, reply, offset, length);
        }
    }

    /** A lack of storage and a failed store are logged where their details are known. */
    private static Level levelOf(RefusalCause cause) {
        return switch (cause) {
            case STREAM_FULL, STREAM_BUSY, MESSAGE_INVALID -> Level.WARN;
            default -> Level.DEBUG;
        };
    }

    private byte[] text(ApiError error) {
        return ascii("{\"error\":" + GoJson.compactText(error) + errorEnd);
    }

    /** Sends an arbitrary message to a publisher's reply subject. */
    void send(byte[] headers, byte[] payload, byte[] reply, int offset, int length) {
        flush();
        OutboundMessage message = host.outbound();
        message.to(reply, offset, length).body(headers, payload);
        host.publisher().publish(message);
    }

    private void send(long sequence, byte[] end, byte[] reply, int offset, int length) {
        flush();
        OutboundMessage message = host.outbound();
        message.to(reply, offset, length)
                .openBody(0, start.length + Digits.count(sequence) + end.length)
                .put(start)
                .putNumber(sequence)
                .put(end)
                .close();
        host.publisher().publish(message);
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
