package dev.natsbroker.broker.jetstream.stream.read;

import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.CommitState;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.UnknownFields;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.subject.SystemQueue;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code $JS.API.DIRECT.GET.<stream>} and {@code $JS.API.DIRECT.GET.<stream>.<subject>} (ADR-31). A response that exposes a change,
 * whether a message or its absence, is delayed until that change is durable. Owned by the lane; nothing is allocated for the last message of a
 * subject.
 */
public final class DirectGet {
    /** All servers that can serve a direct get form one queue group. */
    public static final String QUEUE = SystemQueue.NAME;

    /** Sent when this replica cannot respond but another one may, so that the client retries. */
    static final byte[] NO_RESPONDERS = DirectReply.statusOf("503");

    private static final byte[] NOT_FOUND = DirectReply.statusOf("404 Message Not Found");
    private static final byte[] DAMAGED = DirectReply.statusOf("500 Message Is Damaged");
    private static final byte[] EMPTY = DirectReply.statusOf("408 Empty Request");
    private static final byte[] MALFORMED = DirectReply.statusOf("408 Malformed Request");
    private static final byte[] BAD = DirectReply.statusOf("408 Bad Request");
    private static final byte[] LEVEL = DirectReply.statusOf("412 Required Api Level");

    /** The highest API level that requests may require by the header {@code Nats-Required-Api-Level}. */
    private static final int API_LEVEL = 5;

    /** Tokens in front of the subject: {@code $JS.API.DIRECT.GET.<stream>}. */
    private static final int PREFIX_TOKENS = 5;

    private final StreamContext context;
    private final ReadableStore store;
    private final CommitState commits;
    private final DirectReply replies;
    private final DirectGetBatch batches;
    private final StoredMessage stored = new StoredMessage();
    private final PublishHeaders headers = new PublishHeaders();

    public DirectGet(StreamContext context, CommitState commits) {
        this.context = context;
        this.store = context.store();
        this.commits = commits;
        this.replies = new DirectReply(context);
        this.batches = new DirectGetBatch(context, commits, replies);
    }

    /** Receives requests whose payload selects the message. */
    public LaneReceiver requests() {
        return this::request;
    }

    /** Receives requests whose subject ends with the subject of the message. */
    public LaneReceiver lastBySubject() {
        return this::lastBySubject;
    }

    private void request(Message message) {
        if (!admit(message)) {
            return;
        }
        MessageGetRequest request = null;
        byte[] rejection = message.bodyLength() == message.headersLength() ? EMPTY : null;
        if (needsHigherLevel(message)) {
            rejection = LEVEL;
        } else if (rejection == null) {
            request = parse(message);
            rejection =
                    request == null ? MALFORMED : request.isEmpty() ? EMPTY : request.isBadForDirectGet() ? BAD : null;
        }
        if (rejection != null || request == null) {
            status(rejection == null ? MALFORMED : rejection, message);
        } else if (request.batch() > 0 || !request.multiLast().isEmpty()) {
            batch(request, message);
        } else {
            single(request, message);
        }
    }

    private void single(MessageGetRequest request, Message message) {
        try {
            send(read(store, request, stored), request.isWithoutHeaders(), message);
        } catch (MissingMessageException e) {
            status(statusOf(e), message);
        }
    }

    /** Returns whether to respond. A request that was queued while the stream stopped here is left to the other replicas. */
    private boolean admit(Message message) {
        if (message.hasReply() && !commits.isActive() && context.host().isReplicated()) {
            new HeldGet(context.host(), requests(), message).passOn();
        }
        return message.hasReply() && commits.isActive();
    }

    private void batch(MessageGetRequest request, Message message) {
        byte[] reply = replyOf(message);
        long last = store.lastSequence();
        if (commits.isCommitted() || store.isFull()) { // on a full disk it is unknown when the rest will be durable
            batches.answer(request, Math.min(last, commits.committed()), reply);
        } else {
            commits.whenDurable(() -> batches.answer(request, last, reply), why -> notDurable(reply));
        }
    }

    private void lastBySubject(Message message) {
        if (!admit(message)) {
            return;
        }
        boolean withoutHeaders = false;
        if (message.headersLength() > 0 && needsHigherLevel(message)) {
            status(LEVEL, message);
            return;
        }
        if (message.bodyLength() > message.headersLength()) {
            MessageGetRequest request = parse(message);
            if (request == null || request.isBadForLastBySubject()) {
                status(request == null ? MALFORMED : BAD, message);
                return;
            }
            withoutHeaders = request.isWithoutHeaders();
        }
        int start = wantedSubject(message);
        int length = message.subjectOffset() + message.subjectLength() - start;
        try {
            send(readLastOf(message.buffer(), start, length), withoutHeaders, message);
        } catch (MissingMessageException e) {
            status(statusOf(e), message);
        }
    }

    static byte[] statusOf(MissingMessageException failure) {
        return failure.isDamaged() ? DAMAGED : NO_RESPONDERS;
    }

    private boolean readLastOf(byte[] subject, int offset, int length) {
        boolean outer = store.repeatableReads(true);
        try {
            return Subjects.isLiteral(subject, offset, length)
                    ? store.readLast(subject, offset, length, stored)
                    : readLast(store, SubjectFilter.of(Arrays.copyOfRange(subject, offset, offset + length)), stored);
        } finally {
            store.repeatableReads(outer);
        }
    }

    private static int wantedSubject(Message message) {
        byte[] bytes = message.buffer();
        int at = message.subjectOffset();
        for (int dots = 0; dots < PREFIX_TOKENS; at++) {
            if (bytes[at] == '.') {
                dots++;
            }
        }
        return at;
    }

    /**
     * Reads the single requested message; returns whether there is one.
     *
     * @throws MissingMessageException if the store cannot tell, or the message is the damaged last one of its subject
     */
    public static boolean read(ReadableStore store, MessageGetRequest request, StoredMessage into) {
        boolean outer = store.repeatableReads(true);
        try {
            long start = startOf(store, request);
            if (!request.nextBySubject().isEmpty()) {
                return readNext(store, SubjectFilter.of(request.nextBySubject()), Math.max(1, start), into);
            }
            return start == 0
                    ? readLast(store, SubjectFilter.of(request.lastBySubject()), into)
                    : readAt(store, start, into);
        } finally {
            store.repeatableReads(outer);
        }
    }

    /** Passes damaged messages, as a consumer does. */
    private static boolean readNext(ReadableStore store, SubjectFilter filter, long from, StoredMessage into) {
        long sequence = store.nextMatching(filter, from);
        while (sequence != 0 && !store.read(sequence, into)) {
            sequence = store.nextMatching(filter, sequence + 1);
        }
        return sequence != 0;
    }

    private static boolean readLast(ReadableStore store, SubjectFilter filter, StoredMessage into) {
        long end = store.lastSequence();
        long sequence = Math.max(store.lastMatching(filter, end), store.lostLastMatching(filter, end));
        return sequence != 0 && readAt(store, sequence, into);
    }

    private static boolean readAt(ReadableStore store, long sequence, StoredMessage into) {
        boolean isRead = store.read(sequence, into);
        if (!isRead && (store.has(sequence) || store.isLostLast(sequence))) {
            throw MissingMessageException.damaged(sequence);
        }
        return isRead;
    }

    /** The sequence at which a request starts, 0 if it has none. */
    static long startOf(ReadableStore store, MessageGetRequest request) {
        var time = request.startTime();
        return time == null ? request.sequence() : store.firstAtOrAfter(nanos(time));
    }

    static long nanos(java.time.Instant time) {
        return java.util.concurrent.TimeUnit.SECONDS.toNanos(time.getEpochSecond()) + time.getNano();
    }

    /** @param found whether {@link #stored} points at the message */
    private void send(boolean found, boolean withoutHeaders, Message message) {
        if (!found) {
            notFound(message);
            return;
        }
        commits.requireServable(stored);
        if (commits.isCommitted(stored.sequence())) {
            write(stored, withoutHeaders, message.buffer(), message.replyOffset(), message.replyLength());
        } else {
            byte[] reply = replyOf(message);
            StoredMessage copy = copyOf(stored);
            commits.whenDurable(() -> write(copy, withoutHeaders, reply, 0, reply.length), why -> notDurable(reply));
        }
    }

    /** The message may have been deleted just now, which a crash could undo. */
    private void notFound(Message message) {
        if (commits.isCommitted()) {
            status(NOT_FOUND, message);
        } else {
            byte[] reply = replyOf(message);
            commits.whenDurable(() -> notFound(reply), why -> notDurable(reply));
        }
    }

    private void write(StoredMessage shown, boolean withoutHeaders, byte[] reply, int offset, int length) {
        if (withoutHeaders) {
            replies.payload(shown, reply, offset, length);
        } else {
            replies.message(shown, reply, offset, length);
        }
    }

    /** A copy that remains valid after the message is removed. */
    static StoredMessage copyOf(StoredMessage view) {
        int start = view.subjectOffset();
        byte[] bytes = Arrays.copyOfRange(view.buffer(), start, view.payloadOffset() + view.payloadLength());
        StoredMessage copy = new StoredMessage();
        copy.point(
                bytes,
                view.sequence(),
                view.timeNanos(),
                0,
                view.subjectLength(),
                view.headersLength(),
                view.payloadLength());
        return copy;
    }

    /** Handles a result that did not become durable here. Another replica or the recovery may have it, so the client has to retry. */
    private void notDurable(byte[] reply) {
        replies.status(NO_RESPONDERS, reply, 0, reply.length);
    }

    private void notFound(byte[] reply) {
        replies.status(NOT_FOUND, reply, 0, reply.length);
    }

    private void status(byte[] status, Message message) {
        replies.status(status, message.buffer(), message.replyOffset(), message.replyLength());
    }

    private static byte[] replyOf(Message message) {
        int start = message.replyOffset();
        return Arrays.copyOfRange(message.buffer(), start, start + message.replyLength());
    }

    private static @Nullable MessageGetRequest parse(Message message) {
        int start = message.bodyOffset() + message.headersLength();
        byte[] json = Arrays.copyOfRange(message.buffer(), start, message.bodyOffset() + message.bodyLength());
        try {
            return MessageGetRequest.read(json, UnknownFields.IGNORE);
        } catch (GoJsonException e) {
            return null;
        }
    }

    private boolean needsHigherLevel(Message message) {
        headers.scan(message.buffer(), message.bodyOffset(), message.headersLength());
        if (!headers.hasValue(PublishHeader.REQUIRED_API_LEVEL)) {
            return false;
        }
        String level = headers.text(PublishHeader.REQUIRED_API_LEVEL);
        try {
            return Integer.parseInt(level) > API_LEVEL;
        } catch (NumberFormatException e) {
            return true;
        }
    }
}
