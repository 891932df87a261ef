package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.Interest;
import dev.natsbroker.broker.account.SubscriptionSize;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.model.SubjectLimit;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.subject.SubjectSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the streams and the consumers of one account hold of the {@link HeapBudget} by existing. Streams are counted on the control lane, consumers on any. */
public final class AssetHeap {
    private static final long STREAM_BYTES = 24 << 10;
    private static final long CONSUMER_BYTES = 6 << 10;
    private static final long SOURCE_BYTES = 4 << 10;

    /** An element of a list or a map in a configuration, besides its text. */
    private static final long ELEMENT_BYTES = 150;

    /** A configuration is kept as objects and as JSON, which a checkpoint copies. */
    private static final long COPIES = 3;

    /** A stream on other servers has only its record in the catalog, and its subscriptions. */
    private static final int ELSEWHERE_PART = 2;

    /** The checks of a request may use this part of the budget for a moment without asking. */
    private static final int CHECK_PART = 16;

    private final boolean isClustered;
    private final HeapBudget budget;
    private final Interest interest;
    private final HeapBudget.Share streams;
    private final HeapBudget.Share consumers;
    private final Map<String, Size> sizeByStream = new HashMap<>();
    private Size ofStreams = Size.NONE;

    /** @param ofTokens the part of {@code bytes} that is in tries of subjects */
    private record Size(long bytes, long ofTokens) {
        static final Size NONE = new Size(0, 0);

        Size replace(Size before, Size now) {
            return new Size(bytes - before.bytes + now.bytes, ofTokens - before.ofTokens + now.ofTokens);
        }
    }

    AssetHeap(HeapBudget budget, Interest interest, boolean isClustered) {
        this.interest = interest;
        this.isClustered = isClustered;
        this.budget = budget;
        this.streams = budget.newShare();
        this.consumers = budget.newShare();
    }

    /** That of the whole server. */
    public HeapBudget budget() {
        return budget;
    }

    /**
     * Counts a stream anew.
     *
     * @param config null if it is gone
     * @param isHere whether this server stores it
     */
    public void countStream(String name, @Nullable StreamConfig config, boolean isHere) {
        Size now = config == null ? Size.NONE : sizeOf(config, isHere);
        Size before = Objects.requireNonNullElse(
                config == null ? sizeByStream.remove(name) : sizeByStream.put(name, now), Size.NONE);
        boolean wasOverdrawn = uncountedBytes() > 0;
        ofStreams = ofStreams.replace(before, now);
        long total = budget.total() - streams.held() + ofStreams.bytes;
        boolean isOverdrawn = wasOverdrawn || (now.bytes > before.bytes && exceedsAdmission(total));
        long excess = isOverdrawn ? Math.max(0, total - budget.limit() / 8 * 7) : 0;
        streams.set(ofStreams.bytes - Math.min(excess, ofStreams.ofTokens));
    }

    /** Whether this server would have refused the streams: a store or a leader has brought them. */
    private boolean exceedsAdmission(long total) {
        boolean isSmallOwner = ofStreams.bytes <= budget.limit() / 16;
        return total > (isSmallOwner ? (budget.limit() + budget.max()) / 2 : budget.limit());
    }

    /** Tokens that exceed the budget count only against further streams, or they would lock out all clients, and whoever could delete them. */
    private long uncountedBytes() {
        return ofStreams.bytes - streams.held();
    }

    /** The account has lost JetStream. */
    void forgetStreams() {
        sizeByStream.clear();
        ofStreams = Size.NONE;
        streams.set(0);
    }

    /** Counts consumers of {@code bytes} more, or less if negative. */
    void addConsumers(long bytes) {
        consumers.add(bytes);
    }

    /** Fails unless there is heap for a stream, or for what it has more than {@code before}. */
    void requireRoom(StreamConfig config, @Nullable StreamConfig before) {
        long more = sizeOf(config, true).bytes - (before == null ? 0 : sizeOf(before, true).bytes);
        if (more > 0) {
            require(streams, more + uncountedBytes(), "the account's streams");
        }
    }

    /** Fails unless there is heap to compare the subjects and filters of a requested stream, which takes a node for each token. */
    void requireRoomToCheck(StreamConfig config) {
        List<String> filters = new ArrayList<>(config.subjects());
        Stream.concat(Stream.ofNullable(config.mirror()), config.sources().stream())
                .forEach(source -> {
                    filters.add(source.filterSubject());
                    source.subjectTransforms().forEach(transform -> filters.add(transform.source()));
                });
        requireRoomToCompare(filters);
    }

    /** The same for a consumer. */
    public void requireRoomToCheck(ConsumerConfig config) {
        requireRoomToCompare(config.filters());
    }

    private void requireRoomToCompare(List<String> filters) {
        long bytes = SubjectSet.heapBytesOf(filters);
        if (bytes > Math.max(budget.limit() / CHECK_PART, budget.limit() - budget.total())) {
            throw refusal("the server is short of heap, and the tokens of these subjects need " + (bytes >> 10)
                    + " KiB; use fewer tokens, or raise the heap (-Xmx)");
        }
    }

    /** Fails unless there is heap for consumers of {@code bytes} more. */
    void requireRoomForConsumers(long bytes) {
        require(consumers, bytes, "the account's consumers");
    }

    private static void require(HeapBudget.Share share, long bytes, String holders) {
        if (bytes > 0 && !share.admits(bytes)) {
            throw refusal(share.shortage(holders) + "; delete some, or raise the heap (-Xmx)");
        }
    }

    private static JetStreamException refusal(String why) {
        ApiError plain = JetStreamError.INSUFFICIENT_RESOURCES.toError();
        return new JetStreamException(new ApiError(plain.code(), plain.errCode(), plain.description() + ": " + why));
    }

    /** The subjects are in a trie of the account's captured subjects, and in one each of its schedules, the catalog, and the running stream. Stream imports copy them. */
    private Size sizeOf(StreamConfig config, boolean isHere) {
        int tries = 1 + (config.allowMsgSchedules() ? 1 : 0) + (isClustered ? 1 : 0) + (isHere ? 1 : 0);
        long ofTokens = tries * SubjectSet.heapBytesOf(config.subjects())
                + (isHere ? interest.shadowBytesOf(config.subjects()) : 0);
        return new Size(bytesOf(config) / (isHere ? 1 : ELSEWHERE_PART) + ofTokens, ofTokens);
    }

    private static long bytesOf(StreamConfig config) {
        long bytes = STREAM_BYTES
                + COPIES * config.description().length()
                + bytesOf(config.metadata())
                + bytesOfSubjects(config.subjects());
        bytes += bytesOfJson(config.placement())
                + bytesOfJson(config.mirror())
                + bytesOfJson(config.subjectTransform())
                + bytesOfJson(config.republish());
        for (StreamSource source : config.sources()) {
            bytes += SOURCE_BYTES + bytesOfJson(source);
        }
        return bytes;
    }

    /** Only the leader counts a consumer, so a replicated one counts a quarter more for those that this server follows. */
    static long bytesOf(ConsumerConfig config, boolean isReplicated) {
        long elements =
                (long) config.backoffNanos().size() + config.priorityGroups().size();
        long text = (long) config.name().length()
                + config.description().length()
                + config.deliverSubject().length()
                + config.deliverGroup().length()
                + config.sampleFrequency().length();
        long bytes = elements * ELEMENT_BYTES
                + text * COPIES
                + bytesOf(config.metadata())
                + bytesOfSubjects(config.filters());
        for (SubjectLimit limit : config.maxAckPendingPerSubject()) {
            bytes += bytesOfJson(limit);
        }
        return (CONSUMER_BYTES + bytes) * (isReplicated ? 5 : 4) / 4;
    }

    private static long bytesOf(Map<String, String> metadata) {
        long bytes = 0;
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            bytes += ELEMENT_BYTES
                    + COPIES * (entry.getKey().length() + entry.getValue().length());
        }
        return bytes;
    }

    private static long bytesOfSubjects(List<String> subjects) {
        return COPIES * subjects.stream().mapToLong(String::length).sum() + SubscriptionSize.ofAll(subjects);
    }

    /** Only for the rare parts, because it needs reflection, which a start avoids. */
    private static long bytesOfJson(@Nullable Object part) {
        return part == null
                ? 0
                : ELEMENT_BYTES + COPIES * GoJson.compactText(part).length();
    }
}
