package dev.natsbroker.broker.jetstream.stream.check;

import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the queues of MQTT sessions from filling their stream, its account or the server, which would stop all publishers. While a quarter of
 * the space is not free, each publish has the longest queues drop about twice its size of their oldest messages. Owned by the lane.
 */
public final class QueueSpace {
    /** What a limit counts. */
    public enum Unit {
        BYTES,
        MESSAGES
    }

    /** The messages that wait for one session. */
    public interface Queue {
        /** What {@link #size} returns until the queue has been measured. */
        long UNKNOWN = -1;

        /** Its size; 0 if it has no limit in this unit, and so drops nothing. */
        long size(Unit unit);

        /** The number of messages that its session keeps in the stream, with those in flight; 0 if it has no limit in this unit. */
        long keptMessages(Unit unit);

        /** Drops its oldest messages until it has at most this size. */
        void cutTo(long size, Unit unit);
    }

    /** What has become of a request for space. */
    public enum Cut {
        BEGUN,
        /** A queue is still being measured or cut. */
        BUSY,
        /** The stream mostly has messages that are in flight or not yet durable, or that other consumers need. */
        IN_VAIN
    }

    /** The free space that is wanted is this part of the used space. */
    private static final int RESERVE_PART = 3;

    /** A cut looks at all queues, so among many it takes at least a millionth of the longest for each, up to {@link #CUT_MILLIONTHS_MAX}. */
    private static final long MILLION = 1_000_000;

    private static final long CUT_MILLIONTHS_MAX = 50_000;

    /** A stream that uses less than this part of the storage is not why that is full. */
    private static final int NEGLIGIBLE_PART = 16;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final StreamContext context;
    private final UsageReport usage;
    private final Set<Queue> queues = new LinkedHashSet<>(0);
    private long wantedBytes;
    private long wantedMessages;
    private boolean isScheduled;

    /** Creates it without queues, as most streams stay. */
    public QueueSpace(StreamContext context, UsageReport usage) {
        this.context = context;
        this.usage = usage;
    }

    public void add(Queue queue) {
        queues.add(queue);
    }

    public void remove(Queue queue) {
        queues.remove(queue);
    }

    /** A message of {@code bytes} is to be stored, whether it fits or not. */
    void wanted(long bytes) {
        if (queues.isEmpty() || scarceUnit(bytes) == null) {
            return;
        }
        wantedBytes += bytes;
        wantedMessages++;
        if (!isScheduled) {
            isScheduled = true;
            context.services().lane().execute(this::makeSpace);
        }
    }

    /** Whether the stream has no queues. */
    public boolean isUnused() {
        return queues.isEmpty();
    }

    /** The unit of the limit that refuses a message of this size now; null if it fits, or never would. */
    public @Nullable Unit fullUnit(long size) {
        StreamConfig config = context.config();
        long bytes = context.store().bytes();
        if (config.discard() == DiscardPolicy.NEW) {
            if (config.maxMsgs() > 0 && context.store().messages() >= config.maxMsgs()) {
                return Unit.MESSAGES;
            }
            if (config.maxBytes() > 0 && bytes + size > config.maxBytes()) {
                return size <= config.maxBytes() ? Unit.BYTES : null;
            }
        }
        return fillsStorage(size) && usage.storageFor(size - bytes) == null ? Unit.BYTES : null;
    }

    private boolean fillsStorage(long needed) {
        return usage.storageFor(needed) != null
                && context.store().bytes() >= context.host().fileBytesMax() / NEGLIGIBLE_PART;
    }

    /** Whether most messages are kept for sessions with a limit, which will acknowledge or drop them. */
    public boolean isFilledBySessions(Unit unit) {
        return 2 * queues.stream().mapToLong(queue -> queue.keptMessages(unit)).sum()
                >= context.store().messages();
    }

    private @Nullable Unit scarceUnit(long nextBytes) {
        StreamConfig config = context.config();
        long bytes = context.store().bytes();
        long messages = context.store().messages();
        long needed = nextBytes
                + Math.max(bytes / RESERVE_PART, Math.min(bytes, context.host().maxPayload()));
        boolean refusesNew = config.discard() == DiscardPolicy.NEW;
        if (refusesNew && config.maxMsgs() > 0 && messages + messages / RESERVE_PART >= config.maxMsgs()) {
            return Unit.MESSAGES;
        }
        boolean fillsStream = refusesNew && config.maxBytes() > 0 && bytes + needed > config.maxBytes();
        return fillsStream || fillsStorage(needed) ? Unit.BYTES : null;
    }

    private void makeSpace() {
        Unit unit = context.isActive() ? scarceUnit(wantedBytes / wantedMessages) : null;
        boolean isInVain =
                unit != null && cutLongest(unit, unit == Unit.BYTES ? wantedBytes : wantedMessages) == Cut.IN_VAIN;
        if (isInVain) {
            context.services().lane().timers().after(PAUSE_NANOS, this::awaitPublishes);
        } else {
            awaitPublishes();
        }
    }

    private void awaitPublishes() {
        wantedBytes = 0;
        wantedMessages = 0;
        isScheduled = false;
    }

    /** Has the longest queues make space for {@code wanted} more. */
    public Cut cutLongest(Unit unit, long wanted) {
        List<Queue> all = List.copyOf(queues);
        LongSummaryStatistics sizes =
                all.stream().mapToLong(queue -> queue.size(unit)).summaryStatistics();
        if (sizes.getMin() == Queue.UNKNOWN) {
            return Cut.BUSY;
        }
        long stored =
                unit == Unit.BYTES ? context.store().bytes() : context.store().messages();
        if (2 * sizes.getSum() < stored) {
            return Cut.IN_VAIN;
        }
        long longest = sizes.getMax();
        long least = longest * Math.min(all.size(), CUT_MILLIONTHS_MAX) / MILLION;
        long cut = Math.min(longest / 2, Math.max(2 * wanted, least));
        all.forEach(queue -> queue.cutTo(longest - cut, unit));
        return Cut.BEGUN;
    }
}
