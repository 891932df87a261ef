package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import dev.natsbroker.broker.json.GoJson;
import java.nio.charset.StandardCharsets;

/** Tells mirrors and sources whether their origin is still the stream that they have read. Called on the stream's lane. */
record StreamIdentity(String hash, long lastSequence) {
    static final String HEADER = "Nats-Stream-Identity";

    /** A migrated stream keeps its identity, or its sources would start again at its first message. */
    static StreamIdentity of(Stream stream) {
        String original = StreamNote.of(stream.store()).original();
        return new StreamIdentity(
                ShortHash.of(original.isEmpty() ? GoJson.text(stream.created()) : original),
                stream.store().lastSequence());
    }

    /** Rejects a request to resume in another stream than the one that its sender has read. */
    static void check(ApiRequest request, Stream stream, ConsumerConfig config) {
        String known = request.header(HEADER);
        if (!config.sourcing() || known == null || known.isEmpty()) {
            return;
        }
        String own = of(stream).hash;
        if (!known.equals(own)) {
            throw JetStreamError.CONSUMER_STREAM_IDENTITY_MISMATCH.toException("expected " + known + ", got " + own);
        }
        // A stream that has lost its last messages, as one in memory does at a restart, uses their sequences again.
        long last = stream.store().lastSequence();
        if (config.optStartSeq() > last + 1) {
            throw JetStreamError.CONSUMER_STREAM_IDENTITY_MISMATCH.toException(
                    "expected " + (config.optStartSeq() - 1) + " messages or more, but the last sequence is " + last);
        }
    }

    /** Callable from any thread. */
    ApiResponse addTo(ApiResponse response) {
        return response.withHeaders(
                ("NATS/1.0\r\n" + HEADER + ": " + hash + "\r\nNats-Last-Sequence: " + lastSequence + "\r\n\r\n")
                        .getBytes(StandardCharsets.UTF_8));
    }
}
