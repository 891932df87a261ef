package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamInfos;
import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.info.StreamAlternate;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Revision;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.model.Utf8Order;
import dev.natsbroker.broker.jetstream.rules.ExtensionUpdates;
import dev.natsbroker.broker.jetstream.rules.StreamConfigRules;
import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import dev.natsbroker.broker.jetstream.stream.StreamOperations;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.json.Unsigned;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Creates, updates, shows, lists, deletes and purges streams. Called on the control lane. */
record StreamApi(ApiContext context, ExtensionGuard guard, StreamAdmin admin) {
    private static final int STREAM = 2;
    private static final int SUBJECTS_MAX = 100_000;

    /** Maximum number of subjects of all streams on a page. */
    private static final int LISTED_SUBJECTS_MAX = 200_000;

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("STREAM.CREATE.*", "stream_create_response", this::create)
                        .atMetaLeader(),
                ApiEndpoint.of("STREAM.UPDATE.*", "stream_update_response", this::update)
                        .atMetaLeader(),
                ApiEndpoint.of("STREAM.INFO.*", "stream_info_response", this::info)
                        .alwaysWith(ListPage.ZERO),
                ApiEndpoint.of("STREAM.DELETE.*", "stream_delete_response", this::delete)
                        .atMetaLeader(),
                ApiEndpoint.of("STREAM.PURGE.*", "stream_purge_response", this::purge)
                        .alwaysWith(Map.of("purged", 0)),
                ApiEndpoint.of("STREAM.NAMES", "stream_names_response", this::names)
                        .alwaysWith(ListPage.none("streams", null))
                        .weighing(ApiEndpoint.MEDIUM)
                        .atMetaLeader(),
                ApiEndpoint.of("STREAM.LIST", "stream_list_response", this::list)
                        .alwaysWith(ListPage.none("streams", null))
                        .weighing(ApiEndpoint.HEAVY)
                        .atMetaLeader());
    }

    private CompletionStage<ApiResponse> create(ApiRequest request) {
        StreamConfigRequest wanted = configOf(request);
        StreamConfigRules.checkCreateRequest(wanted.config(), request.token(STREAM));
        admitDestinations(request, wanted.config());
        return guard.admit(request, wanted.config())
                .thenCompose(admitted -> admin.clusterOfClient(request, wanted.config()))
                .thenCompose(cluster -> admin.create(request.account(), wanted, cluster, request.leafOrigin()))
                .thenApply(created -> ApiResponse.of("stream_create_response")
                        .inline(created.info())
                        .optional("did_create", created.didCreate())
                        .build());
    }

    private CompletionStage<ApiResponse> update(ApiRequest request) {
        StreamConfigRequest sent = configOf(request);
        StreamConfig present = admin.streams(request.account()).find(request.token(STREAM));
        StreamConfigRequest wanted = present == null
                ? sent
                : new StreamConfigRequest(ExtensionUpdates.keeping(present, sent.config()), sent.pedantic());
        admitDestinations(request, wanted.config());
        return guard.admit(request, wanted.config())
                .thenCompose(admitted -> admin.update(
                        request.account(), wanted, request.token(STREAM), request.header(Revision.EXPECTED_HEADER)))
                .thenApply(info -> ApiResponse.of("stream_update_response", info));
    }

    private void admitDestinations(ApiRequest request, StreamConfig wanted) {
        new DestinationGuard(request)
                .admit(wanted, admin.streams(request.account()).find(request.token(STREAM)));
    }

    private static StreamConfigRequest configOf(ApiRequest request) {
        return StreamConfigRequest.read(request.body(), request.served().unknownFields());
    }

    private CompletionStage<ApiResponse> info(ApiRequest request) {
        JetStreamAccount account = request.account();
        List<StreamAlternate> alternates = admin.alternates(request.stream(STREAM));
        InfoRequest details = request.readIfJson(InfoRequest.class);
        StreamEntry entry = account.find(request.token(STREAM));
        if (entry == null) {
            return account.settled().thenApply(deleted -> {
                throw JetStreamError.STREAM_NOT_FOUND.toException();
            });
        }
        SubjectCounts subjects = new SubjectCounts();
        DeletedSequences deleted = new DeletedSequences();
        return entry.submit(consumers -> show(consumers.stream().operations(), details, subjects, deleted))
                .thenCompose(shown -> entry.submit(consumers -> consumers.whenShown(StreamInfos.of(consumers))))
                .thenApplyAsync(
                        info -> infoResponse(shown(info, alternates), subjects, deleted, details.offset)
                                .optional(
                                        "revision",
                                        request.header(Revision.SHOW_HEADER) == null
                                                ? null
                                                : Revision.of(info.config()).digest())
                                .build(),
                        request.body().length > 0 ? context.writerFor(request) : context.lane());
    }

    private static CompletableFuture<Void> show(
            StreamOperations stream, InfoRequest details, SubjectCounts subjects, DeletedSequences deleted) {
        CompletableFuture<Void> shown = details.subjectsFilter.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : stream.subjects(details.subjectsFilter, subjects);
        return details.deletedDetails ? shown.thenCompose(done -> stream.deleted(deleted)) : shown;
    }

    private StreamInfo shown(StreamInfo info, List<StreamAlternate> alternates) {
        StreamInfo led =
                info.cluster() != null ? info : StreamInfos.withCluster(info, ClusterInfo.ledBy(context.serverName()));
        return StreamInfos.withAlternates(StreamInfos.shown(led, context.serverVersion()), alternates);
    }

    private static ApiResponse.Builder infoResponse(
            StreamInfo info, SubjectCounts subjects, DeletedSequences deleted, long offset) {

        ListPage<Integer> page = subjects.page(offset, SUBJECTS_MAX);
        return ApiResponse.of("stream_info_response")
                .inline(subjects.isEmpty() ? ListPage.ZERO : page.paging())
                .inline(StreamInfos.withDetails(info, subjects.of(page.items()), deleted.first()));
    }

    private CompletionStage<ApiResponse> delete(ApiRequest request) {
        request.requireEmpty();
        return admin.delete(request.account(), request.token(STREAM))
                .thenApply(done -> ApiResponse.success("stream_delete_response"));
    }

    private CompletionStage<ApiResponse> purge(ApiRequest request) {
        PurgeRequest what = request.readIfJson(PurgeRequest.class);
        return request.entry(STREAM)
                .submit(consumers -> consumers.stream().operations().purge(what.filter, what.seq, what.keep))
                .thenApply(purged -> ApiResponse.of("stream_purge_response")
                        .member("success", true)
                        .member("purged", purged.longValue())
                        .build());
    }

    private CompletionStage<ApiResponse> names(ApiRequest request) {
        ListRequest wanted = request.readIfJson(ListRequest.class);
        return matching(request.account(), wanted.subject()).thenApply(listing -> {
            ListPage<StreamConfig> page = ListPage.of(listing.streams(), wanted.offset(), ListPage.NAMES);
            List<String> names = page.items().stream().map(StreamConfig::name).toList();
            return ApiResponse.of("stream_names_response")
                    .inline(page.paging())
                    .member("streams", names.isEmpty() ? null : names)
                    .build();
        });
    }

    /** A page of streams with very many subjects is cut short, or it would exceed what may be pending for a client. */
    private CompletionStage<ApiResponse> list(ApiRequest request) {
        ListRequest wanted = request.readIfJson(ListRequest.class);
        return matching(request.account(), wanted.subject()).thenCompose(listing -> {
            ListPage<StreamConfig> page = ListPage.of(listing.streams(), wanted.offset(), ListPage.INFOS)
                    .upTo(LISTED_SUBJECTS_MAX, stream -> stream.subjects().size());
            return listing.infos()
                    .apply(page)
                    .thenApplyAsync(infos -> listResponse(page, infos), context.writerFor(request));
        });
    }

    /** The streams that match a subject, or all for an empty subject, sorted by name. */
    private CompletableFuture<StreamAdmin.Listing> matching(JetStreamAccount account, String subject) {
        AccountStreams streams = admin.streams(account);
        List<StreamConfig> found =
                new ArrayList<>(subject.isEmpty() ? streams.all() : streams.overlapping(List.of(subject)));
        found.sort(Comparator.comparing(StreamConfig::name, Utf8Order.INSTANCE));
        return admin.list(account, found);
    }

    private static ApiResponse listResponse(ListPage<StreamConfig> page, StreamAdmin.Infos streams) {
        return ApiResponse.of("stream_list_response")
                .inline(page.paging())
                .member("streams", streams.infos().stream().map(RawJson::new).toList())
                .optional("missing", streams.missing())
                .optional("offline", streams.offline())
                .build();
    }

    /** @param subject a filter for streams by subject, or empty */
    private record ListRequest(long offset, String subject) {}

    private record InfoRequest(long offset, boolean deletedDetails, String subjectsFilter) {}

    private record PurgeRequest(
            @Unsigned long seq, String filter, @Unsigned long keep) {}

    /** The deleted sequences of a stream, as ranges: collected on the stream's lane, expanded by the thread that writes the response. */
    private static final class DeletedSequences implements RangeVisitor {
        /** The most that are listed: a response must stay below a client's pending limit. */
        static final int SHOWN_MAX = 1_000_000;

        private long[] bounds = new long[32];
        private int size;

        @Override
        public void range(long from, long to) {
            if (size == bounds.length) {
                bounds = Arrays.copyOf(bounds, size * 2);
            }
            bounds[size++] = from;
            bounds[size++] = to;
        }

        /** The lowest sequences. */
        List<Long> first() {
            return IntStream.range(0, size / 2)
                    .boxed()
                    .flatMapToLong(i -> LongStream.rangeClosed(bounds[2 * i], bounds[2 * i + 1]))
                    .limit(SHOWN_MAX)
                    .boxed()
                    .toList();
        }
    }

    /**
     * Message counts per subject. Only copied on the stream's lane, which must not be blocked; the thread that writes the response does the
     * sorting and the rest.
     */
    private static final class SubjectCounts implements SubjectTotals {
        private static final int FIRST = 64;

        private byte[] text = new byte[FIRST * 16];
        private int[] ends = new int[FIRST];
        private long[] counts = new long[FIRST];
        private int size;

        @Override
        public boolean subject(byte[] subject, int offset, int length, long count, long first, long last) {
            int start = start(size);
            if (text.length - start < length) {
                text = Arrays.copyOf(text, Math.max(text.length * 2, start + length));
            }
            if (size == ends.length) {
                ends = Arrays.copyOf(ends, size * 2);
                counts = Arrays.copyOf(counts, size * 2);
            }
            System.arraycopy(subject, offset, text, start, length);
            counts[size] = count;
            ends[size++] = start + length;
            return true;
        }

        private int start(int number) {
            return number == 0 ? 0 : ends[number - 1];
        }

        boolean isEmpty() {
            return size == 0;
        }

        /** The indexes of the subjects from {@code offset} on, in byte order. */
        ListPage<Integer> page(long offset, int limit) {
            List<Integer> sorted = IntStream.range(0, size)
                    .boxed()
                    .sorted((a, b) -> Arrays.compareUnsigned(text, start(a), ends[a], text, start(b), ends[b]))
                    .toList();
            return ListPage.of(sorted, offset, limit);
        }

        /** The subjects at these indexes, with their message counts. */
        Map<String, Long> of(List<Integer> numbers) {
            Map<String, Long> part = new LinkedHashMap<>();
            numbers.forEach(number -> part.put(subject(number), counts[number]));
            return part;
        }

        private String subject(int number) {
            int start = start(number);
            return new String(text, start, ends[number] - start, StandardCharsets.UTF_8);
        }
    }
}
