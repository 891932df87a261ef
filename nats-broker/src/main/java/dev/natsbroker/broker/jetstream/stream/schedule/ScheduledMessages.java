package dev.natsbroker.broker.jetstream.stream.schedule;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.DelayedSubjects;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamPurges;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ClockWatch;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Scheduled messages (ADR-51): a stored message with {@code Nats-Schedule} publishes to its target when it is due. Only the messages are
 * persisted: firing times are derived from the schedules and the messages that they have published. Owned by the lane, on whose timers it
 * runs.
 */
public final class ScheduledMessages {
    private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The number of messages read or published before yielding to the lane's other work. */
    private static final int TURN = 1_024;

    private final StreamContext context;
    private final ReadableStore store;
    private final StreamPurges purges;
    private final ScheduledPublish publish;
    private final ScheduleTable table = new ScheduleTable();
    private final ClockWatch watch;
    private final StoredMessage message = new StoredMessage();
    private final PublishHeaders headers = new PublishHeaders();
    private Timers.@Nullable Timer timer;
    private long timerNanos;
    private boolean recovered;
    private boolean scanning;
    private boolean closed;

    /** Creates the scheduler of a stream; {@code publisher} checks and stores the messages that they produce, or says why not. */
    public ScheduledMessages(
            StreamContext context, StreamPurges purges, Function<IncomingMessage, @Nullable ApiError> publisher) {
        this.context = context;
        this.store = context.store();
        this.purges = purges;
        this.publish = new ScheduledPublish(context, publisher);
        this.watch = new ClockWatch(context.services().clock());
    }

    /** A message with known headers was stored. */
    public void stored(long sequence, IncomingMessage incoming) {
        NewMessage target = incoming.message();
        take(sequence, target.timeNanos, subjectOf(target), incoming.headers());
        end(sequence, incoming.headers());
        if (!scanning) { // the table may still hold a schedule that a later message cancels
            arm();
        }
    }

    /** A message has taken a sequence, stored or not. If it was delayed, the one that has waited for it is removed. */
    public void endDelay(long sequence, IncomingMessage incoming) {
        if (DelayedSubjects.areSchedulerOf(incoming.headers())) {
            end(sequence, incoming.headers());
        }
    }

    /** Removes the schedule that has fired for the last time with this message, or that it cancels. */
    private void end(long sequence, PublishHeaders from) {
        if (!from.is(PublishHeader.SCHEDULE_NEXT, ScheduleChecks.PURGE)) {
            return;
        }
        byte[] scheduler = from.copy(PublishHeader.SCHEDULER);
        if (DelayedSubjects.areSchedulerOf(from)) {
            // A purge would count as a miss of the consumers.
            long waiting = store.lastOf(scheduler, 0, scheduler.length);
            if (waiting > 0) {
                context.store().remove(waiting, false);
            }
        } else if (scheduler.length > 0 && store.countOf(scheduler, 0, scheduler.length) > 0) {
            purges.begin(scheduler, sequence + 1, 0, MissCause.ROLLUP);
        }
    }

    private static String subjectOf(NewMessage target) {
        return ScheduleChecks.key(target.subject, target.subjectOffset, target.subjectLength);
    }

    /** Applies a message's schedule headers, whether it is new or found by the recovery. */
    private void take(long sequence, long timeNanos, String subject, PublishHeaders from) {
        MessageSchedule schedule = from.hasValue(PublishHeader.SCHEDULE) ? ScheduleChecks.parse(from) : null;
        long due = schedule == null ? MessageSchedule.NEVER : schedule.next(timeNanos, now());
        if (due != MessageSchedule.NEVER) {
            table.put(subject, sequence, due);
        } else {
            forget(subject, sequence);
        }
        if (from.hasValue(PublishHeader.SCHEDULE_NEXT) && from.hasValue(PublishHeader.SCHEDULER)) {
            next(sequence, from);
        }
    }

    private void next(long sequence, PublishHeaders from) {
        byte[] scheduler = from.copy(PublishHeader.SCHEDULER);
        try {
            Instant next = GoTime.parse(from.text(PublishHeader.SCHEDULE_NEXT));
            long due = TimeUnit.SECONDS.toNanos(next.getEpochSecond()) + next.getNano();
            table.next(ScheduleChecks.key(scheduler, 0, scheduler.length), due, sequence);
        } catch (GoJsonException e) {
            // "purge", or what another server wrote: the schedule's own pattern determines when it fires.
        }
    }

    private void forget(String subject, long sequence) {
        ScheduleTable.Entry entry = table.get(subject);
        if (entry != null && entry.sequence() <= sequence) {
            table.remove(subject);
        }
    }

    /** A message without known headers was stored: it replaces a schedule on its subject. */
    public void storedPlain(long sequence, byte[] subject, int offset, int length) {
        if (table.size() > 0) {
            forget(ScheduleChecks.key(subject, offset, length), sequence);
        }
    }

    /** A message was removed. */
    public void removed(long sequence, byte[] subject, int offset, int length, @Nullable MissCause cause) {
        if (cause != null && cause != MissCause.DELETE && DelayedSubjects.contain(subject, offset, length)) {
            String effect = context.config().mirror() == null
                    ? ""
                    : ", and gets it again only if its origin is still available then";
            context.refused(
                    Level.WARN,
                    RefusalCause.MESSAGE_MISSED,
                    "has removed the delayed message " + sequence + " before it was due" + effect + ": raise its "
                            + cause.label());
        }
        if (table.size() > 0) {
            String key = ScheduleChecks.key(subject, offset, length);
            ScheduleTable.Entry entry = table.get(key);
            if (entry != null && entry.sequence() == sequence) {
                table.remove(key);
            }
        }
    }

    /** Messages were purged. */
    public void purged(byte[] filter, long fromSequence, long toSequence) {
        if (table.size() == 0) {
            return;
        }
        Predicate<ScheduleTable.Entry> isInRange =
                entry -> entry.sequence() >= fromSequence && entry.sequence() <= toSequence;
        if (Subjects.hasWildcard(filter, 0, filter.length)) {
            table.removeIf(isInRange.and(
                    entry -> Subjects.matches(filter, entry.subject().getBytes(StandardCharsets.ISO_8859_1))));
            return;
        }
        ScheduleTable.Entry entry = table.get(ScheduleChecks.key(filter, 0, filter.length));
        if (entry != null && isInRange.test(entry)) {
            table.remove(entry.subject());
        }
    }

    /** Applies a changed configuration. */
    public void updated(StreamConfig before) {
        StreamConfig config = context.config();
        if (before.mirror() != null
                && config.mirror() == null
                && !config.allowMsgSchedules()
                && DelayedSubjects.areIn(store)) {
            context.refused(
                    Level.WARN,
                    RefusalCause.SCHEDULE_FAILED,
                    "cannot deliver the delayed messages of its former origin: set allow_msg_schedules on the stream");
        }
        recover();
    }

    /** Finds the schedules among the stored messages, once the configuration allows schedules. */
    public void recover() {
        if (context.config().allowMsgSchedules() && !recovered) {
            recovered = true;
            scan(store.firstSequence());
        }
    }

    /** Reads the stored messages in several turns of the lane; messages stored meanwhile take precedence. */
    private void scan(long from) {
        long sequence = closed ? 0 : store.nextMatching(SubjectFilter.ALL, from);
        for (int i = 0; sequence > 0 && i < TURN; i++) {
            long current = sequence;
            try {
                if (store.query(() -> store.read(current, message))) {
                    scanMessage();
                }
            } catch (MissingMessageException e) {
                scanning = true;
                context.retryLater(() -> scan(current));
                return;
            }
            sequence = store.nextMatching(SubjectFilter.ALL, sequence + 1);
        }
        scanning = sequence > 0;
        if (scanning) {
            long next = sequence;
            context.services().lane().executeNext(() -> scan(next));
        } else {
            if (store.lastTimeNanos() > now()) {
                clockSet(0); // the clock is earlier than in the previous run
            }
            arm();
        }
    }

    private void scanMessage() {
        int start = message.subjectOffset();
        int length = message.subjectLength();
        headers.scan(message.buffer(), message.headersOffset(), message.headersLength());
        if (!headers.hasValue(PublishHeader.SCHEDULE) && !headers.hasValue(PublishHeader.SCHEDULER)) {
            storedPlain(message.sequence(), message.buffer(), start, length);
            return;
        }
        if (!headers.hasValue(PublishHeader.SCHEDULE) || !isReplaced()) {
            take(message.sequence(), message.timeNanos(), ScheduleChecks.key(message.buffer(), start, length), headers);
        }
        end(message.sequence(), headers); // a crash may have prevented the removal
    }

    /** Whether the subject of the schedule just read has a later message: the schedule must not fire before the scan reaches that. */
    private boolean isReplaced() {
        return store.lastOf(message.buffer(), message.subjectOffset(), message.subjectLength()) > message.sequence();
    }

    /** Stops the timer permanently. */
    public void close() {
        closed = true;
        stop();
    }

    private void stop() {
        context.services().lane().timers().cancel(timer);
        timer = null;
    }

    /** The current time in nanoseconds since the epoch. Adjusts the firing times if the wall clock was stepped. */
    private long now() {
        long moved = watch.movedNanos();
        if (moved != 0) {
            clockSet(moved);
        }
        return context.services().clock().epochNanos();
    }

    private void clockSet(long movedNanos) {
        StoredMessage stored = new StoredMessage();
        PublishHeaders of = new PublishHeaders();
        long now = context.services().clock().epochNanos();
        for (ScheduleTable.Entry entry : table.all()) {
            if (store.read(entry.sequence(), stored)) {
                of.scan(stored.buffer(), stored.headersOffset(), stored.headersLength());
                MessageSchedule schedule = ScheduleChecks.parse(of);
                if (schedule != null) {
                    table.postpone(entry, schedule.afterClockSet(entry.dueNanos(), movedNanos, now));
                }
            }
        }
    }

    private void arm() {
        arm(LEAST_NANOS);
    }

    private void arm(long leastNanos) {
        long now = now(); // first: it may change what is due
        ScheduleTable.Entry first = table.first();
        if (first == null || closed || timer != null && timerNanos <= Math.max(first.dueNanos(), now + leastNanos)) {
            return;
        }
        stop();
        timerNanos = Math.max(first.dueNanos(), now + leastNanos);
        timer = context.services().lane().timers().towards(timerNanos, this::fire);
    }

    private void fire() {
        timer = null;
        if (!context.isActive()) {
            return;
        }
        int before = table.size();
        for (ScheduleTable.Entry entry : due()) {
            if (entry.equals(table.get(entry.subject()))) {
                store.attempt(() -> fire(entry)); // after a failed read it stays due
            }
        }
        // Only schedules that end are hurried: those that repeat or fail could keep the lane busy for ever.
        arm(before - table.size() > TURN / 2 ? BACKLOG_NANOS : LEAST_NANOS);
    }

    /** The schedules that are due, in sequence order. */
    private List<ScheduleTable.Entry> due() {
        long now = now();
        List<ScheduleTable.Entry> due = new ArrayList<>();
        for (ScheduleTable.Entry entry : table.byTime()) {
            if (entry.dueNanos() > now || due.size() == TURN) {
                break;
            }
            due.add(entry);
        }
        due.sort(Comparator.comparingLong(ScheduleTable.Entry::sequence));
        return due;
    }

    private void fire(ScheduleTable.Entry entry) {
        if (publish.publish(entry)) {
            // The schedule has advanced if its message was stored; otherwise there was no space, so retry later.
            table.postpone(entry, now() + RETRY_NANOS);
        } else {
            table.remove(entry.subject());
        }
    }

    /** The number of stored messages that are schedules. */
    public int count() {
        return table.size();
    }

    /** The heap that the schedules take. */
    public long heapBytes() {
        return table.heapBytes();
    }
}
