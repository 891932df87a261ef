package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectListing;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamListeners;
import dev.natsbroker.broker.jetstream.stream.core.StreamPurges;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import dev.natsbroker.broker.jetstream.stream.message.MessageCopy;
import dev.natsbroker.broker.jetstream.stream.read.DirectGet;
import dev.natsbroker.broker.jetstream.stream.read.MessageGetRequest;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The operations of the JetStream API on a stream. Called on its lane. A rejection is a
 * {@link dev.natsbroker.broker.jetstream.model.JetStreamException} with an error from the catalog of API errors. The response to a change
 * waits with {@link #whenDurable}.
 */
public final class StreamOperations {
    private static final byte[] EVERYTHING = {'>'};

    private final StreamContext context;
    private final WritableStore store;
    private final StreamCommit commit;
    private final UsageReport usage;
    private final StreamPurges purges;
    private final StreamListeners listeners;
    private final StreamSubscriptions subscriptions;
    private final ReadyFilters filters;
    private final Function<StreamConfig, CompletableFuture<Void>> onUpdate;
    private final StoredMessage message = new StoredMessage();
    private CompletableFuture<Void> enforced = CompletableFuture.completedFuture(null);

    StreamOperations(
            StreamContext context,
            StreamCommit commit,
            UsageReport usage,
            StreamPurges purges,
            StreamListeners listeners,
            StreamSubscriptions subscriptions,
            ReadyFilters filters,
            Function<StreamConfig, CompletableFuture<Void>> onUpdate) {
        this.context = context;
        this.store = context.store();
        this.commit = commit;
        this.usage = usage;
        this.purges = purges;
        this.listeners = listeners;
        this.subscriptions = subscriptions;
        this.filters = filters;
        this.onUpdate = onUpdate;
    }

    /** Completes with {@code value} once everything that was done so far is durable; at once without a journal. Fails if the store fails. */
    public <T> CompletableFuture<T> whenDurable(T value) {
        return commit.whenDurable(value);
    }

    /**
     * The current state of the stream.
     *
     * @param deletedDetails whether deleted sequences are listed
     * @param subjectsFilter which subjects are listed; null or empty for none
     */
    public StreamSummary state(boolean deletedDetails, @Nullable String subjectsFilter) {
        return new StreamSummary(
                store.messages(),
                store.bytes(),
                store.firstSequence(),
                store.firstTimeNanos(),
                store.lastSequence(),
                store.lastTimeNanos(),
                store.subjectCount(),
                subjectsFilter == null || subjectsFilter.isEmpty() ? null : subjects(subjectsFilter),
                store.deletedCount(),
                deletedDetails ? deleted() : null,
                store.damage());
    }

    private Map<String, Long> subjects(String filter) {
        Map<String, Long> totals = new TreeMap<>();
        store.subjects(SubjectFilter.of(filter), (subject, offset, length, count, first, last) -> {
            totals.put(new String(subject, offset, length, StandardCharsets.UTF_8), count);
            return true;
        });
        return totals;
    }

    /**
     * Visits the subjects that match, in steps: with many of them, the counts are not a consistent snapshot. Completes on the lane when all
     * were visited.
     */
    public CompletableFuture<Void> subjects(String filter, SubjectTotals totals) {
        CompletableFuture<Void> shown = new CompletableFuture<>();
        SubjectListing subjects = store.listSubjects(SubjectFilter.of(filter));
        beginQuery(shown, work -> {
            if (subjects.next(work, totals)) {
                return 0;
            }
            shown.complete(null);
            return (int) Math.max(1, work - store.subjectCount());
        });
        return shown;
    }

    /** Visits the deleted sequences as ranges, in steps. Completes on the lane when all were visited. */
    public CompletableFuture<Void> deleted(RangeVisitor visitor) {
        CompletableFuture<Void> shown = new CompletableFuture<>();
        long[] next = {0};
        context.services().work().begin(work -> {
            int[] ranges = {0};
            next[0] = store.deleted(next[0], work, (from, to) -> {
                ranges[0]++;
                visitor.range(from, to);
            });
            if (next[0] > 0) {
                return 0;
            }
            shown.complete(null);
            return Math.max(1, work - ranges[0]);
        });
        return shown;
    }

    /**
     * Prepares the filter of a consumer, in steps, because there may be many filters and subjects. Completes on the lane, where the consumer
     * should be created soon.
     *
     * @param filter the consumer's filters; the object must not be shared
     * @param covered see {@link dev.natsbroker.broker.jetstream.rules.ConsumerConfigRules#coveredFilter}
     */
    public CompletableFuture<ReadyFilter> prepare(ConsumerConfig config, SubjectFilter filter, int covered) {
        CompletableFuture<ReadyFilter> ready = new CompletableFuture<>();
        boolean isLastPerSubject = config.deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT;
        LastOfSubjects lasts = isLastPerSubject ? new LastOfSubjects(store, filter, store.lastSequence()) : null;
        beginQuery(ready, work -> {
            int left = filter.prepare(work);
            left = left > 0 ? store.prepare(filter, left) : 0;
            left = left > 0 && lasts != null ? lasts.step(left) : left;
            if (left > 0) {
                ready.complete(new ReadyFilter(filters, store, config.filters(), filter, covered, lasts));
            }
            return left;
        });
        return ready;
    }

    /** Runs a query in steps; a failed read ends it, and fails its {@code result}. */
    private void beginQuery(CompletableFuture<?> result, IncrementalTask query) {
        context.services().work().begin(work -> {
            try {
                return store.query(() -> query.step(work));
            } catch (MissingMessageException e) {
                result.completeExceptionally(e);
                return work;
            }
        });
    }

    private List<Long> deleted() {
        List<Long> sequences = new ArrayList<>();
        store.deleted((from, to) -> {
            for (long sequence = from; sequence <= to; sequence++) {
                sequences.add(sequence);
            }
        });
        return sequences;
    }

    /**
     * Purges the stream. Large purges run in steps while the stream keeps working; messages stored from now on are not affected.
     *
     * @param filter the subjects, empty for all
     * @param sequence all messages below it are removed, 0 for no bound
     * @param keep how many of the last messages to keep, 0 for none
     * @return the number of removed messages, once the purge is durable
     */
    public CompletableFuture<Long> purge(String filter, long sequence, long keep) {
        StreamConfig config = context.config();
        if (sequence != 0 && keep != 0) {
            throw JetStreamError.BAD_REQUEST.toException();
        }
        if (config.sealed()) {
            throw JetStreamError.STREAM_SEALED.toException();
        }
        if (config.denyPurge()) {
            throw JetStreamError.STREAM_PURGE_FAILED.toException("stream purge not permitted");
        }
        byte[] subjects = filter.isEmpty() ? EVERYTHING : filter.getBytes(StandardCharsets.UTF_8);
        if (sequence == 1 || !Subjects.isValid(subjects, 0, subjects.length)) {
            return whenDurable(0L);
        }
        boolean everything = Arrays.equals(subjects, EVERYTHING);
        long end = store.lastSequence() + 1;
        long below = sequence == 0 ? end : everything ? sequence : Math.min(sequence, end);
        if (keep == 0) {
            purges.announce(subjects, below);
        }
        CompletableFuture<Long> purging =
                purges.begin(subjects, below, keep < 0 ? Long.MAX_VALUE : keep, MissCause.PURGE);
        boolean isAhead = store.lastSequence() >= end;
        if (isAhead) {
            commit.advanced(store.lastSequence());
        }
        return purging.thenCompose(purged -> {
            if (everything && (isAhead || purged == 0)) {
                purges.purgedNothing();
            }
            return whenDurable(purged);
        });
    }

    /** Deletes a message; {@code erase} overwrites its bytes. */
    public void delete(long sequence, boolean erase) {
        StreamConfig config = context.config();
        if (config.sealed()) {
            throw JetStreamError.STREAM_SEALED.toException();
        }
        if (config.denyDelete()) {
            throw JetStreamError.STREAM_MSG_DELETE_FAILED.toException("message delete not permitted");
        }
        if (!listeners.removeMessage(context, sequence, erase, MissCause.DELETE)) {
            throw missing(sequence, config, store);
        }
        commit.removed();
        usage.flush();
    }

    /** Erases what the files still hold of a message that was removed before. */
    public void eraseRemoved(long sequence) {
        store.eraseRemoved(sequence, sequence);
    }

    private static RuntimeException missing(long sequence, StreamConfig config, WritableStore store) {
        if (config.storage() == StorageType.FILE) {
            if (sequence > store.lastSequence()) {
                return JetStreamError.STREAM_MSG_DELETE_FAILED.toException("stream store EOF");
            }
            if (sequence < store.firstSequence() || sequence == 0) {
                return JetStreamError.STREAM_MSG_DELETE_FAILED.toException("no message found");
            }
        }
        return JetStreamError.SEQUENCE_NOT_FOUND.toException(sequence);
    }

    /** Returns the requested message. */
    public MessageCopy get(MessageGetRequest request) {
        if (request.isBadForMessageGet()) {
            throw JetStreamError.BAD_REQUEST.toException();
        }
        if (!DirectGet.read(store, request, message)) {
            throw JetStreamError.NO_MESSAGE_FOUND.toException();
        }
        byte[] bytes = message.buffer();
        int payload = message.payloadOffset();
        int headers = message.headersOffset();
        int shown = request.isWithoutHeaders() ? headers : payload;
        return new MessageCopy(
                new String(bytes, message.subjectOffset(), message.subjectLength(), StandardCharsets.UTF_8),
                message.sequence(),
                Arrays.copyOfRange(bytes, headers, shown),
                Arrays.copyOfRange(bytes, payload, payload + message.payloadLength()),
                message.timeNanos());
    }

    /**
     * Completes with {@code value} once the configuration has taken effect: the stream has subscribed to its subjects and is within its limits.
     * Fails if that does not become durable.
     */
    public <T> CompletableFuture<T> whenInForce(T value) {
        return subscriptions
                .listening()
                .thenCombine(enforced, (listening, withinLimits) -> value)
                .thenCompose(this::whenDurable);
    }

    /** Applies a checked configuration; limits are enforced at once, if necessary in steps: see {@link #whenInForce}. */
    public void update(StreamConfig config) {
        enforced = onUpdate.apply(config.inForce());
    }

    /** Seals the stream, so that it can no longer be changed. */
    public void seal() {
        update(context.config().toBuilder().sealed(true).build());
    }
}
