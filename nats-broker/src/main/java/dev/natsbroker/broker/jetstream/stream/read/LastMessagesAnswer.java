package dev.natsbroker.broker.jetstream.stream.read;

import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectListing;
import dev.natsbroker.broker.jetstream.stream.core.CommitState;
import dev.natsbroker.broker.jetstream.stream.core.IncrementalTasks;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * The response to a {@code multi_last} request: the last messages of many subjects, optionally as of an earlier time. They are first found,
 * then sent, both in steps. Messages stored after the request are not included. Owned by the lane.
 */
final class LastMessagesAnswer implements DirectGetBatch.Answer {
    private static final byte[] NO_RESULTS = DirectReply.statusOf("404 No Results");
    private static final byte[] TOO_MANY = DirectReply.statusOf("413 Too Many Results");
    private static final int RESULTS_MAX = 1024;

    private final ReadableStore store;
    private final CommitState commits;
    private final DirectReply replies;
    private final MessageGetRequest request;
    private final byte[] reply;
    private final BatchStep batch;
    private final SubjectFilter filter;
    private final StoredMessage stored = new StoredMessage();
    /** The highest sequence considered; 0 if the request names no subject, or its time is before all messages. */
    private final long upTo;

    private final long[] sequences = new long[RESULTS_MAX];
    private int count;
    private boolean isTooMany;
    /** Subjects whose last message is after the bound, and which need a second search. */
    private final Deque<byte[]> later = new ArrayDeque<>();

    /** The ascending sequences that were tried before a message turned out to be damaged, which gave its subject another last message. */
    private long[] tried = {};

    private final long bound;
    private SubjectListing subjects;

    private boolean isFound;
    private boolean isSorted;
    private int next;
    private long last;

    LastMessagesAnswer(
            StreamContext context,
            CommitState commits,
            DirectReply replies,
            MessageGetRequest request,
            long end,
            byte[] reply) {
        this.store = context.store();
        this.commits = commits;
        this.replies = replies;
        this.request = request;
        this.reply = reply;
        this.batch = new BatchStep(context, request, request.batch() > 0 ? request.batch() : Long.MAX_VALUE, reply);
        // As a filter, an empty subject would match all.
        List<String> wanted = request.multiLast().stream()
                .filter(subject -> !subject.isEmpty())
                .toList();
        this.upTo = wanted.isEmpty() ? 0 : upTo(end);
        this.bound = Math.min(upTo, end);
        this.filter = SubjectFilter.of(wanted);
        this.subjects = store.listSubjects(filter);
        this.isFound = upTo == 0;
    }

    private long upTo(long end) {
        var time = request.upToTime();
        if (time != null) {
            long firstExcluded = store.firstAtOrAfter(DirectGet.nanos(time));
            return firstExcluded <= store.firstSequence() ? 0 : firstExcluded - 1;
        }
        return request.upToSequence() == 0 ? end : request.upToSequence();
    }

    private void find() {
        int work = filter.isLiteral() ? IncrementalTasks.TURN : filter.prepare(IncrementalTasks.TURN);
        if (work == 0) {
            return;
        }
        isFound = !subjects.next(work, (name, offset, length, messages, first, latest) -> {
            if (latest <= bound) {
                add(latest);
            } else if (first <= bound) {
                later.add(Arrays.copyOfRange(name, offset, offset + length));
            }
            return !isTooMany;
        });
    }

    private void add(long sequence) {
        if (count == RESULTS_MAX) {
            isTooMany = true;
        } else if (Arrays.binarySearch(tried, sequence) < 0) {
            sequences[count++] = sequence;
        }
    }

    @Override
    public boolean step() {
        if (!batch.begin()) {
            return true;
        }
        if (!isFound) {
            find();
            if (!isFound) {
                return false;
            }
        }
        while (!isTooMany && !later.isEmpty()) {
            if (batch.isOver()) {
                return false;
            }
            long sequence = store.lastMatching(SubjectFilter.of(later.remove()), upTo);
            if (sequence > 0) {
                add(sequence);
            }
        }
        long lost = isSorted ? 0 : store.lostLastMatching(filter, bound);
        if (lost > 0 && lost >= request.sequence()) {
            throw MissingMessageException.damaged(lost);
        }
        if (isTooMany || count == 0 && last == 0) {
            replies.status(isTooMany ? TOO_MANY : NO_RESULTS, reply, 0, reply.length);
            return true;
        }
        return send();
    }

    private boolean send() {
        if (!isSorted) {
            Arrays.sort(sequences, 0, count);
            isSorted = true;
        }
        while (next < count && !batch.isFull()) {
            if (batch.isOver()) {
                return false;
            }
            long sequence = sequences[next++];
            if (sequence >= request.sequence()) {
                if (!store.read(sequence, stored)) {
                    findAgain();
                    return false;
                }
                commits.requireServable(stored);
                replies.message(stored, count - next, last, reply);
                last = sequence;
                batch.sent(stored);
            }
        }
        replies.endOfBatch(count - next, last, upTo, reply);
        return true;
    }

    private void findAgain() {
        long[] all = Arrays.copyOf(tried, tried.length + next);
        System.arraycopy(sequences, 0, all, tried.length, next);
        Arrays.sort(all);
        tried = all;
        subjects = store.listSubjects(filter);
        count = 0;
        next = 0;
        isSorted = false;
        isFound = false;
    }
}
