package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Revision;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.jetstream.rules.PriorityRules;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.Unsigned;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Lists, shows, deletes, pauses, unpins and resets consumers. Called on the control lane. */
record ConsumerApi(ApiContext context) {
    private static final int STREAM = 2;
    private static final int CONSUMER = 3;
    private static final String REWIND_HEADER = "Broker-Rewind";

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("CONSUMER.NAMES.*", "consumer_names_response", this::names)
                        .alwaysWith(ListPage.none("consumers", List.of()))
                        .weighing(ApiEndpoint.MEDIUM),
                ApiEndpoint.of("CONSUMER.LIST.*", "consumer_list_response", this::list)
                        .alwaysWith(ListPage.none("consumers", List.of()))
                        .weighing(ApiEndpoint.HEAVY),
                ApiEndpoint.of("CONSUMER.INFO.*.*", "consumer_info_response", this::info)
                        .unguarded(),
                ApiEndpoint.of("CONSUMER.DELETE.*.*", "consumer_delete_response", this::delete),
                ApiEndpoint.of("CONSUMER.PAUSE.*.*", "consumer_pause_response", this::pause)
                        .alwaysWith(new Pause(false, GoTime.ZERO, 0)),
                ApiEndpoint.of("CONSUMER.UNPIN.*.*", "consumer_unpin_response", this::unpin),
                ApiEndpoint.of("CONSUMER.RESET.*.*", "consumer_reset_response", this::reset)
                        .alwaysWith(Map.of("reset_seq", 0))
                        .unguarded());
    }

    private CompletionStage<ApiResponse> names(ApiRequest request) {
        ListRequest wanted = request.readIfJson(ListRequest.class);
        return request.entry(STREAM)
                .submit(consumers -> consumers.whenShown(page(consumers, wanted, ListPage.NAMES)))
                .thenApplyAsync(
                        page -> ApiResponse.of("consumer_names_response")
                                .inline(page.paging())
                                .member(
                                        "consumers",
                                        page.items().stream()
                                                .map(ConsumerEntry::name)
                                                .toList())
                                .build(),
                        context.lane());
    }

    private static ListPage<ConsumerEntry> page(StreamConsumers consumers, ListRequest wanted, int limit) {
        List<ConsumerEntry> visible = consumers.all().stream()
                .filter(consumer -> !consumer.config().direct())
                .toList();
        return ListPage.of(visible, wanted.offset(), limit);
    }

    private CompletionStage<ApiResponse> list(ApiRequest request) {
        ListRequest wanted = request.readIfJson(ListRequest.class);
        return request.entry(STREAM)
                .submit(consumers -> {
                    ListPage<ConsumerEntry> page = page(consumers, wanted, ListPage.INFOS);
                    List<ConsumerInfo> infos = new ArrayList<>();
                    page.items().forEach(consumer -> infos.add(consumer.info(consumer.config())));
                    return consumers.whenShown(
                            page.items(), new ListPage<>(infos, page.total(), page.offset(), page.limit()));
                })
                .thenApplyAsync(
                        page -> ApiResponse.of("consumer_list_response")
                                .inline(page.paging())
                                .member("consumers", page.items())
                                .build(),
                        context.writerFor(request));
    }

    private CompletionStage<ApiResponse> info(ApiRequest request) {
        request.requireEmpty();
        request.guard();
        String name = request.token(CONSUMER);
        return request.entry(STREAM)
                .submit(consumers -> {
                    ConsumerEntry consumer = consumers.find(name);
                    if (consumer == null) {
                        return missing(consumers);
                    }
                    String revision = request.header(Revision.SHOW_HEADER) == null
                            ? null
                            : Revision.of(consumer.config()).digest();
                    return consumers.whenShown(List.of(consumer), new Found(shown(consumer, context), revision));
                })
                .thenApplyAsync(
                        found -> ApiResponse.of("consumer_info_response")
                                .inline(found.info)
                                .optional("revision", found.revision)
                                .build(),
                        context.lane());
    }

    /** The consumer may have been deleted just now, which a crash could undo. */
    private static CompletableFuture<Found> missing(StreamConsumers consumers) {
        return consumers.whenShown(consumers).thenApply(shown -> {
            throw JetStreamError.CONSUMER_NOT_FOUND.toException();
        });
    }

    /** The consumer info as returned for a single consumer. Called on the stream's lane. */
    private static ConsumerInfo shown(ConsumerEntry consumer, ApiContext context) {
        return consumer.info(ApiLevel.shown(consumer.configInForce(), context.serverVersion()));
    }

    private CompletionStage<ApiResponse> delete(ApiRequest request) {
        request.requireEmpty();
        String name = request.token(CONSUMER);
        return request.entry(STREAM)
                .submit(consumers -> consumers.delete(consumers.require(name)))
                .thenApply(done -> ApiResponse.success("consumer_delete_response"));
    }

    private CompletionStage<ApiResponse> pause(ApiRequest request) {
        PauseRequest wanted = request.readIfJson(PauseRequest.class);
        String name = request.token(CONSUMER);
        return request.entry(STREAM)
                .submit(consumers -> {
                    ConsumerEntry consumer = consumers.require(name);
                    consumer.pauseUntil(wanted.pauseUntil);
                    return consumers.whenDurable(consumer.position(), consumer);
                })
                .thenApply(consumer -> paused(consumer.config().pauseUntil()));
    }

    private ApiResponse paused(@Nullable Instant until) {
        Instant now = context.clock().now();
        Pause pause = until == null || !until.isAfter(now)
                ? new Pause(false, until == null ? GoTime.ZERO : until, 0)
                : new Pause(true, until, nanosBetween(now, until));
        return ApiResponse.of("consumer_pause_response", pause);
    }

    private static long nanosBetween(Instant from, Instant to) {
        try {
            return Duration.between(from, to).toNanos();
        } catch (ArithmeticException e) {
            return Long.MAX_VALUE;
        }
    }

    private CompletionStage<ApiResponse> unpin(ApiRequest request) {
        if (request.body().length == 0) {
            throw new GoJsonException("unexpected end of JSON input");
        }
        UnpinRequest wanted = readUnpin(request);
        if (wanted.group.isEmpty()) {
            throw new GoJsonException("consumer group not specified");
        }
        PriorityRules.requireGroupName(wanted.group);
        String name = request.token(CONSUMER);
        return request.entry(STREAM)
                .ask(consumers -> {
                    consumers.require(name).unpin(wanted.group);
                    return true;
                })
                .thenApply(done -> ApiResponse.of("consumer_unpin_response").build());
    }

    private static UnpinRequest readUnpin(ApiRequest request) {
        try {
            return request.readLeniently(UnpinRequest.class);
        } catch (GoJsonException e) {
            // nats-server parses this request as a whole, not as a stream, and reports truncated input with this text.
            throw "unexpected EOF".equals(e.getMessage()) ? new GoJsonException("unexpected end of JSON input") : e;
        }
    }

    private CompletionStage<ApiResponse> reset(ApiRequest request) {
        JetStreamAccount account = request.served().account();
        StreamEntry entry = account == null ? null : account.find(request.token(STREAM));
        if (entry == null) {
            return CompletableFuture.completedFuture(ApiResponse.SILENT);
        }
        String name = request.token(CONSUMER);
        return entry.submit(consumers -> {
                    ConsumerEntry consumer = consumers.find(name);
                    return consumer == null
                            ? CompletableFuture.completedFuture(ApiResponse.SILENT)
                            : reset(request, consumers, consumer);
                })
                .thenApply(ApiResponse::unaudited);
    }

    /** Called on the stream's lane. */
    private CompletableFuture<ApiResponse> reset(
            ApiRequest request, StreamConsumers consumers, ConsumerEntry consumer) {
        request.requireLevel();
        ResetRequest wanted = request.readLeniently(ResetRequest.class);
        long backTo = rewindOf(request);
        long sequence = backTo == 0 ? consumer.reset(wanted.seq) : consumer.rewind(backTo);
        ApiResponse response = ApiResponse.of("consumer_reset_response")
                .inline(shown(consumer, context))
                .member("reset_seq", sequence)
                .build();
        if (request.header(StreamIdentity.HEADER) != null) {
            response = StreamIdentity.of(consumers.stream()).addTo(response);
        }
        return consumers.whenDurable(consumer.position(), response);
    }

    /** The stream sequence that a reset or an update asks to go back to; 0 if it names none. */
    static long rewindOf(ApiRequest request) {
        String sequence = request.header(REWIND_HEADER);
        if (sequence != null && !sequence.matches("[1-9]\\d{0,17}")) {
            throw new ApiError(
                            400,
                            JetStreamError.BAD_REQUEST.errCode(),
                            REWIND_HEADER + " is " + Subjects.quote(sequence)
                                    + ", but must be a stream sequence from 1")
                    .toException();
        }
        return sequence == null ? 0 : Long.parseLong(sequence);
    }

    private record Found(ConsumerInfo info, @Nullable String revision) {}

    private record ListRequest(long offset) {}

    private record PauseRequest(Instant pauseUntil) {}

    private record Pause(
            boolean paused, Instant pauseUntil, @OmitEmpty long pauseRemainingNanos) {}

    private record UnpinRequest(String group) {}

    private record ResetRequest(@Unsigned long seq) {}
}
