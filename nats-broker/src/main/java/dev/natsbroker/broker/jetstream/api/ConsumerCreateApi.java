package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.CreateConsumerRequest;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Revision;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.jetstream.rules.ConsumerConfigRules;
import dev.natsbroker.broker.jetstream.rules.ExtensionUpdates;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Creates and updates consumers, for all four subject forms. Called on the control lane. */
record ConsumerCreateApi(ApiContext context, ExtensionGuard guard, StreamAdmin admin) {
    private static final String TYPE = "consumer_create_response";

    /** The result for the response; includes the stream's identity if the consumer belongs to a source. */
    private record Made(ConsumerInfo info, @Nullable StreamIdentity identity, boolean isRewound) {}

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("CONSUMER.CREATE.*", TYPE, this::createUnnamed).unguarded(),
                ApiEndpoint.of("CONSUMER.CREATE.*.*", TYPE, this::createNamed).unguarded(),
                ApiEndpoint.of("CONSUMER.CREATE.*.*.>", TYPE, this::createFiltered)
                        .unguarded(),
                ApiEndpoint.of("CONSUMER.DURABLE.CREATE.*.*", TYPE, this::createDurable)
                        .unguarded());
    }

    /** Common to all forms: the body is parsed before the API level and the account are checked. */
    private CreateConsumerRequest read(ApiRequest request, String streamName) {
        CreateConsumerRequest wanted =
                CreateConsumerRequest.read(request.body(), request.served().unknownFields());
        request.guard();
        if (!wanted.stream().equals(streamName)) {
            throw JetStreamError.STREAM_MISMATCH.toException();
        }
        return wanted;
    }

    private CompletionStage<ApiResponse> createUnnamed(ApiRequest request) {
        CreateConsumerRequest wanted = read(request, request.token(2));
        if (wanted.config().isDurable()) {
            throw JetStreamError.CONSUMER_EPHEMERAL_WITH_DURABLE_NAME.toException();
        }
        return create(request, wanted, wanted.config());
    }

    private CompletionStage<ApiResponse> createNamed(ApiRequest request) {
        CreateConsumerRequest wanted = read(request, request.token(2));
        return create(request, wanted, named(wanted.config(), request.token(3)));
    }

    private CompletionStage<ApiResponse> createFiltered(ApiRequest request) {
        CreateConsumerRequest wanted = read(request, request.token(2));
        ConsumerConfig config = named(wanted.config(), request.token(3));
        if (!config.filterSubjects().isEmpty()) {
            throw JetStreamError.CONSUMER_MULTIPLE_FILTERS_NOT_ALLOWED.toException();
        }
        if (!config.filterSubject().equals(request.tokensFrom(4))) {
            throw JetStreamError.CONSUMER_CREATE_FILTER_SUBJECT_MISMATCH.toException();
        }
        return create(request, wanted, config);
    }

    private CompletionStage<ApiResponse> createDurable(ApiRequest request) {
        CreateConsumerRequest wanted = read(request, request.token(3));
        if (!wanted.config().isDurable()) {
            throw JetStreamError.CONSUMER_DURABLE_NAME_NOT_SET.toException();
        }
        return create(request, wanted, named(wanted.config(), request.token(4)));
    }

    /** The name in the subject wins over that in the body. */
    private static ConsumerConfig named(ConsumerConfig config, String name) {
        if (name.indexOf('/') >= 0 || name.indexOf('\\') >= 0) {
            throw JetStreamError.CONSUMER_NAME_CONTAINS_PATH_SEPARATORS.toException();
        }
        if (config.isDurable() && !config.durableName().equals(name)) {
            throw JetStreamError.CONSUMER_DURABLE_NAME_NOT_MATCH_SUBJECT.toException();
        }
        return config.toBuilder().name(name).build();
    }

    private CompletionStage<ApiResponse> create(ApiRequest request, CreateConsumerRequest wanted, ConsumerConfig sent) {
        if (sent.numReplicas() > 1 && !request.account().context().isClustered()) {
            throw JetStreamError.STREAM_REPLICAS_NOT_SUPPORTED.toException();
        }
        StreamEntry stream = request.account().require(wanted.stream());
        ConsumerConfig present = present(stream, sent);
        ConsumerConfig config =
                present == null ? sent : ExtensionUpdates.keeping(present, sent, hasOrderField(request));
        new DestinationGuard(request).admit(config, present);
        if (present == null && config.replicasIn(stream.config()) > 1) {
            admin.requirePlaceForReplicatedConsumer(request.account(), wanted.stream());
        }
        return guard.admit(request, stream, config).thenCompose(admitted -> createAdmitted(request, wanted, config));
    }

    /** The parsed request does not tell an empty list from none. */
    private static boolean hasOrderField(ApiRequest request) {
        return new String(request.body(), StandardCharsets.ISO_8859_1)
                .contains('"' + ExtensionUpdates.ORDER_FIELD + '"');
    }

    private static @Nullable ConsumerConfig present(StreamEntry stream, ConsumerConfig wanted) {
        StreamConsumers consumers = stream.consumers();
        ConsumerEntry consumer =
                consumers == null ? null : consumers.find(wanted.isDurable() ? wanted.durableName() : wanted.name());
        return consumer == null ? null : consumer.config();
    }

    private CompletionStage<ApiResponse> createAdmitted(
            ApiRequest request, CreateConsumerRequest wanted, ConsumerConfig config) {
        StreamEntry stream = request.account().require(wanted.stream());
        request.account().heap().requireRoomToCheck(config);
        SubjectFilter filter = SubjectFilter.of(config.filters());
        int covered = ConsumerConfigRules.coveredFilter(config);
        String expected = request.header(Revision.EXPECTED_HEADER);
        long backTo = ConsumerApi.rewindOf(request);
        boolean rewinds = backTo > 0
                && new DestinationGuard(request).mayRequest("CONSUMER.RESET." + wanted.stream() + '.' + config.name());
        return stream.submit(consumers -> consumers.stream().operations().prepare(config, filter, covered))
                .thenCompose(ready -> ready.isLong()
                        ? CompletableFuture.supplyAsync(ready::sort, context.writerFor(request))
                        : CompletableFuture.completedFuture(ready.sort()))
                .thenCompose(ready -> stream.ask(consumers -> ready.during(() -> {
                    StreamIdentity.check(request, consumers.stream(), config);
                    ConsumerConfig before = present(stream, config);
                    if (expected != null) {
                        Revision.of(before).require(expected);
                    }
                    // Take the info immediately: clients treat num_pending of this response as the number of messages
                    // they will get.
                    ConsumerEntry consumer = consumers.create(config, wanted.action(), wanted.pedantic());
                    boolean isRewound = rewinds && before != null && consumer.rewindForAddedSubjects(before, backTo);
                    var made = consumers.whenDurable(consumer.position(), made(consumers, consumer, isRewound));
                    // Another filter may have left messages without interest.
                    return consumers.stream().swept().thenCompose(swept -> made);
                })))
                .thenCompose(CompletableFuture::toCompletableFuture)
                .thenApplyAsync(ConsumerCreateApi::response, context.lane());
    }

    private Made made(StreamConsumers consumers, ConsumerEntry consumer, boolean isRewound) {
        StreamIdentity identity = consumer.config().sourcing() ? StreamIdentity.of(consumers.stream()) : null;
        ConsumerConfig shown = ApiLevel.shown(consumer.configInForce(), context.serverVersion());
        return new Made(consumer.info(shown), identity, isRewound);
    }

    private static ApiResponse response(Made made) {
        ApiResponse response = ApiResponse.of(TYPE)
                .inline(made.info)
                .optional("rewound", made.isRewound)
                .build();
        return made.identity == null ? response : made.identity.addTo(response);
    }
}
