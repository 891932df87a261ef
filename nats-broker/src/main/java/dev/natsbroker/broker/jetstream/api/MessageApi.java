package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.message.MessageCopy;
import dev.natsbroker.broker.jetstream.stream.read.MessageGetRequest;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Gets and deletes single messages. Called on the control lane. */
record MessageApi(ApiContext context, StreamAdmin admin) {
    private static final int STREAM = 3;

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of(
                                "STREAM.MSG.GET.*",
                                "stream_msg_get_response",
                                new LinearizableRead(admin, STREAM, this::get))
                        .weighing(ApiEndpoint.MEDIUM),
                ApiEndpoint.of("STREAM.MSG.DELETE.*", "stream_msg_delete_response", this::delete));
    }

    private CompletionStage<ApiResponse> get(ApiRequest request) {
        request.requireBody();
        MessageGetRequest wanted =
                MessageGetRequest.read(request.body(), request.served().unknownFields());
        return request.entry(STREAM)
                .submit(consumers -> whenSafe(consumers.stream(), wanted, request))
                .thenApplyAsync(
                        message -> ApiResponse.of("stream_msg_get_response")
                                .member("message", Shown.of(message))
                                .build()
                                .unaudited(),
                        context.lane());
    }

    /** Waits until a crash can no longer undo the result, including the absence of a message that was just deleted. Called on the stream's lane. */
    private static CompletableFuture<MessageCopy> whenSafe(
            Stream stream, MessageGetRequest wanted, ApiRequest request) {
        try {
            MessageCopy message = stream.operations().get(wanted);
            if (stream.isCommitted(message.sequence())) {
                return CompletableFuture.completedFuture(message);
            }
            request.answerBytes().complete(message.headers().length + message.payload().length);
            return stream.operations().whenDurable(message);
        } catch (JetStreamException e) {
            request.answerBytes().complete(0);
            return stream.operations().whenDurable(e).thenApply(rejection -> {
                throw rejection;
            });
        }
    }

    private CompletionStage<ApiResponse> delete(ApiRequest request) {
        request.requireBody();
        DeleteRequest what = request.read(DeleteRequest.class);
        return request.entry(STREAM)
                .submit(consumers -> consumers.deleteMessage(what.seq, !what.noErase))
                .thenApply(done -> ApiResponse.success("stream_msg_delete_response"));
    }

    private record Shown(
            String subject,
            @Unsigned long seq,
            @OmitEmpty byte[] hdrs,
            @OmitEmpty byte[] data,
            Instant time) {

        static Shown of(MessageCopy message) {
            Instant time = GoTime.ofEpochNanos(message.timeNanos());
            return new Shown(message.subject(), message.sequence(), message.headers(), message.payload(), time);
        }
    }

    private record DeleteRequest(@Unsigned long seq, boolean noErase) {}

    /**
     * Reads from a stream once a quorum has confirmed its leader: a partitioned leader does not know at once that there is a new one, which may
     * have later messages. Any confirmation that has begun after a request's arrival will do, so queued requests wait for it together. Called on
     * the control lane.
     *
     * @param admin confirms the leader
     * @param streamToken the index of the stream's name in the request's subject
     * @param read the handler that reads
     */
    private record LinearizableRead(StreamAdmin admin, int streamToken, ApiEndpoint.Handler read)
            implements ApiEndpoint.Handler {
        @Override
        public ApiEndpoint.Handler arrived(ApiRequest request) {
            StreamKey stream = request.stream(streamToken);
            CompletableFuture<?> confirmation = admin.confirmLeadership(stream);
            return same -> confirmation.thenCompose(
                    confirmed -> admin.leads(stream) ? read.handle(same) : Retries.unavailable());
        }

        @Override
        public CompletionStage<ApiResponse> handle(ApiRequest request) {
            return arrived(request).handle(request);
        }
    }
}
