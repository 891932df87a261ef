package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.core.MessageTimes;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamListeners;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.MessageTtl;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.runtime.Durations;
import dev.natsbroker.broker.runtime.Timers;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Expires messages by the stream's {@code max_age} or by their own {@code Nats-TTL}, and writes delete markers for subjects that lose their
 * last message that way (ADR-43). Deadlines are in the steady time of {@link MessageTimes}. Owned by the lane, on whose timers it runs.
 */
final class AgeLimit {
    /** Replaces the expired last message of a subject by a delete marker. */
    @FunctionalInterface
    interface MarkerWriter {
        void replace(long expired, MissCause cause, IncomingMessage marker);
    }

    /** The minimum interval between runs, so that a steady flow of messages expires in batches. */
    private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The number of later-expiring messages that are skipped before yielding to the lane's other work. */
    private static final int PASSED_MAX = 1_024;

    /** The cost of reading and removing a message, in the units of {@link IncrementalTask#step}. */
    private static final int COST = 4;

    /** In place of a deadline: the search continues at once. */
    private static final long MORE_TO_PASS = Long.MIN_VALUE / 4;

    private static final int GONE_MAX = 1_024;
    private static final byte[] KV_PURGE = "PURGE".getBytes(StandardCharsets.US_ASCII);

    private final StreamContext context;
    private final WritableStore store;
    private final MessageTimes times;
    private final StreamListeners listeners;
    private final UsageReport usage;
    private final MarkerWriter markers;
    private final TtlDeadlines ttls = new TtlDeadlines();

    /** The age deadlines of messages whose future timestamps would block the expiry of later messages, and of lost ones. */
    private final TtlDeadlines ahead = new TtlDeadlines();

    private final StoredMessage message = new StoredMessage();
    private final PublishHeaders headers = new PublishHeaders();
    private final IncomingMessage marker = new IncomingMessage();
    private Timers.@Nullable Timer timer;
    private long timerNanos;

    /** The current or last run. */
    private CompletableFuture<Void> expiring = CompletableFuture.completedFuture(null);

    /** Messages below this sequence are gone, never expire by age, or are {@link #ahead}. */
    private long ageFrom;

    /** The lost last messages of subjects below this sequence are {@link #ahead}. */
    private long lostFrom;

    /** By how many the deadlines exceeded the messages after they were last pruned: lost messages keep theirs. */
    private long surplusTtls;

    AgeLimit(
            StreamContext context,
            MessageTimes times,
            StreamListeners listeners,
            UsageReport usage,
            MarkerWriter markers) {
        this.context = context;
        this.store = context.store();
        this.times = times;
        this.listeners = listeners;
        this.usage = usage;
        this.markers = markers;
    }

    /** Registers a stored message. Mirrored and sourced messages may have a TTL that does not apply here. */
    void stored(long sequence, long dateNanos, long ttlSeconds) {
        long deadline = Long.MAX_VALUE;
        if (ttlSeconds > 0 && context.config().allowMsgTtl()) {
            deadline = MessageTtl.deadline(times.storedAt(sequence, dateNanos), ttlSeconds);
            ttls.add(sequence, deadline);
            forgetGone();
        }
        long maxAge = context.config().maxAgeNanos();
        if (timer == null && maxAge > 0) {
            deadline = Math.min(deadline, MessageTimes.later(times.storedAt(sequence, dateNanos), maxAge));
        }
        if (deadline < Long.MAX_VALUE) {
            arm(deadline);
        }
    }

    /** The heap of the deadlines, after those of removed messages are dropped if they are many. */
    long heapBytes() {
        forgetGone();
        return ttls.heapBytes();
    }

    private void forgetGone() {
        if (ttls.size() > 2 * store.messages() + surplusTtls + GONE_MAX) {
            ttls.retain(sequence -> store.has(sequence) || store.isLostLast(sequence));
            surplusTtls = Math.max(0, ttls.size() - store.messages());
        }
    }

    /** Finds the TTLs of stored messages; completes when the expired messages are removed. */
    CompletableFuture<Void> recover() {
        restartAges();
        return context.config().allowMsgTtl() ? recoverTtls() : run();
    }

    private void restartAges() {
        ageFrom = 0;
        lostFrom = 0;
        ahead.clear();
    }

    /** Finds the TTLs of the existing messages (those stored meanwhile are registered anyway), then removes expired messages. */
    private CompletableFuture<Void> recoverTtls() {
        ttls.clear();
        return recoverTtls(1, store.lastSequence());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the rest of an interrupted search
    private CompletableFuture<Void> recoverTtls(long first, long last) {
        long[] next = {first};
        Runnable step = () -> next[0] = recoverTtl(next[0], last);
        IncrementalTask search = work -> {
            int left = work;
            while (left > 0 && next[0] > 0 && !context.isClosed()) {
                if (!store.attempt(step)) {
                    context.retryLater(() -> recoverTtls(next[0], last));
                    break;
                }
                left -= COST;
            }
            return Math.max(0, left);
        };
        return context.services().work().complete(search).thenCompose(found -> run());
    }

    /** Returns where to continue, 0 at the end. */
    private long recoverTtl(long from, long last) {
        long sequence = store.nextMatching(SubjectFilter.ALL, from);
        if (sequence == 0 || sequence > last) {
            return 0;
        }
        if (store.read(sequence, message) && message.headersLength() > 0) {
            long ttl = ttlOf(message);
            if (ttl > 0) {
                ttls.add(sequence, MessageTtl.deadline(storedAt(message), ttl));
            }
        }
        return sequence + 1;
    }

    private long storedAt(StoredMessage stored) {
        return times.storedAt(stored.sequence(), stored.timeNanos());
    }

    private long ttlOf(StoredMessage stored) {
        if (stored.headersLength() == 0) {
            return MessageTtl.NONE;
        }
        headers.scan(stored.buffer(), stored.headersOffset(), stored.headersLength());
        return MessageTtl.of(headers);
    }

    /** Applies a changed configuration; completes when the messages that have expired by it are removed. */
    CompletableFuture<Void> updated(StreamConfig before) {
        StreamConfig config = context.config();
        restartAges();
        return config.allowMsgTtl() && !before.allowMsgTtl() ? recoverTtls() : run();
    }

    /** Cancels the timer. */
    void stop() {
        context.services().lane().timers().cancel(timer);
        timer = null;
    }

    private void arm(long deadlineNanos) {
        if (deadlineNanos == Long.MAX_VALUE || timer != null && timerNanos <= deadlineNanos) {
            return;
        }
        stop();
        timerNanos = deadlineNanos;
        long delay = Math.max(LEAST_NANOS, deadlineNanos - times.now());
        timer = context.services().lane().timers().after(delay, this::run);
    }

    private CompletableFuture<Void> run() {
        stop();
        if (expiring.isDone()) {
            expiring = context.services().work().complete(this::expireSome);
        }
        return expiring;
    }

    /** Removes some expired messages, see {@link IncrementalTask#step}. */
    private int expireSome(int work) {
        if (context.isClosed() || store.hasFailed()) {
            return work;
        }
        boolean outer = store.repeatableReads(true);
        try {
            return expireDue(work);
        } catch (MissingMessageException e) {
            usage.flush();
            arm(times.now());
            return work;
        } finally {
            store.repeatableReads(outer);
        }
    }

    private int expireDue(int work) {
        long now = times.now();
        int left = expireByAge(now, work);
        left = expireByDeadline(ahead, MissCause.MAX_AGE, now, left);
        left = expireByDeadline(ttls, MissCause.MSG_TTL, now, left);
        usage.flush();
        if (left > 0 && !context.isClosed()) {
            arm(next());
        }
        return left;
    }

    private long next() {
        long byAge = nextByAge(); // first: it may add messages to ahead
        return Math.min(byAge, Math.min(ahead.next(), ttls.next()));
    }

    /** Reads the first message that can expire by age; returns its deadline. */
    private long nextByAge() {
        long maxAge = context.config().maxAgeNanos();
        if (maxAge <= 0) {
            return Long.MAX_VALUE;
        }
        for (int i = 0; i < PASSED_MAX; i++) {
            long sequence = store.nextMatching(SubjectFilter.ALL, Math.max(ageFrom, store.firstSequence()));
            if (sequence == 0) {
                long last = store.lastSequence();
                long newest = store.lastTimeNanos() == 0 ? times.now() : times.storedAt(last, store.lastTimeNanos());
                addLostBelow(last + 1, MessageTimes.later(newest, maxAge));
                return Long.MAX_VALUE;
            }
            if (!store.read(sequence, message)) {
                ageFrom = sequence + 1; // it is damaged, and those behind it still expire
                continue;
            }
            long deadline = MessageTimes.later(storedAt(message), maxAge);
            addLostBelow(sequence, deadline);
            if (!times.wasAhead(sequence, message.timeNanos())) {
                return deadline;
            }
            if (ttlOf(message) != MessageTtl.NEVER) {
                ahead.add(sequence, deadline);
            }
            ageFrom = sequence + 1;
        }
        return MORE_TO_PASS;
    }

    /** The time of a lost message is unknown, so it gets the deadline of a later one, unless it may have had a TTL of "never". */
    private void addLostBelow(long sequence, long deadline) {
        if (context.config().allowMsgTtl()) {
            return;
        }
        for (long lost = store.nextLostLast(lostFrom);
                lost > 0 && lost < sequence;
                lost = store.nextLostLast(lostFrom)) {
            ahead.add(lost, deadline);
            lostFrom = lost + 1;
        }
    }

    private int expireByAge(long now, int work) {
        for (int left = work; left > 0; left -= COST + listeners.removalCost()) {
            long deadline = nextByAge();
            if (deadline > now) {
                return left;
            }
            if (deadline == MORE_TO_PASS) {
                return 0;
            }
            if (ttlOf(message) == MessageTtl.NEVER) {
                ageFrom = message.sequence() + 1;
            } else {
                expire(MissCause.MAX_AGE);
            }
        }
        return 0;
    }

    private int expireByDeadline(TtlDeadlines deadlines, MissCause cause, long now, int work) {
        for (int left = work; left > 0; left -= COST + listeners.removalCost()) {
            if (deadlines.next() > now) {
                return left;
            }
            long sequence = deadlines.poll();
            try {
                if (store.read(sequence, message)) {
                    expire(cause);
                } else if (store.isLostLast(sequence)) {
                    listeners.removeMessage(context, sequence, false, cause);
                }
            } catch (MissingMessageException e) {
                deadlines.add(sequence, now);
                throw e;
            }
        }
        return 0;
    }

    /** Removes the message that {@link #message} points at. */
    private void expire(MissCause cause) {
        byte[] bytes = message.buffer();
        int start = message.subjectOffset();
        int length = message.subjectLength();
        boolean marks = context.config().subjectDeleteMarkerTtlNanos() > 0
                && store.countOf(bytes, start, length) == 1
                && !isMarker(message);
        if (marks) {
            leaveMarker(message.sequence(), cause, Arrays.copyOfRange(bytes, start, start + length));
        } else {
            listeners.removeMessage(context, message.sequence(), false, cause);
        }
    }

    private boolean isMarker(StoredMessage stored) {
        if (stored.headersLength() == 0) {
            return false;
        }
        headers.scan(stored.buffer(), stored.headersOffset(), stored.headersLength());
        return headers.hasValue(PublishHeader.MARKER_REASON) || headers.is(PublishHeader.KV_OPERATION, KV_PURGE);
    }

    private void leaveMarker(long expired, MissCause cause, byte[] subject) {
        long seconds = TimeUnit.NANOSECONDS.toSeconds(context.config().subjectDeleteMarkerTtlNanos());
        String ttl = Durations.text(TimeUnit.SECONDS.toNanos(seconds));
        String block = "NATS/1.0\r\nNats-Marker-Reason: MaxAge\r\nNats-TTL: " + ttl + "\r\nNats-Rollup: sub\r\n\r\n";
        marker.take(subject, block.getBytes(StandardCharsets.UTF_8), new byte[0], true);
        marker.ttlSeconds(seconds);
        markers.replace(expired, cause, marker);
    }
}
