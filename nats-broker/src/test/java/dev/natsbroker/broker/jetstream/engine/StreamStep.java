package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.model.DiscardPolicy;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a living stream has done between two looks at it. */
record StreamStep(
        StreamSnapshot before,
        StreamSnapshot after,
        AskedRemovals asked,
        RetentionRule retention,
        Facts facts,
        TrueTime now) {
    /** No message of the simulation takes more of {@code max_bytes}. */
    private static final int SIZE_MAX = 3_500;

    /** What a message takes beside its subject, headers and payload, at most. */
    private static final int OVERHEAD_MAX = 40;

    /** Fails if that is not allowed. */
    void check() {
        if (after.last() < before.last()) {
            throw failure("its last sequence has gone back from " + before.last() + " to " + after.last());
        }
        after.messages().forEach((sequence, message) -> {
            MessageView old = before.messages().get(sequence);
            if (old != null && !old.equals(message) || old == null && sequence <= before.last()) {
                throw failure("message " + sequence + " was " + old + " and is " + message);
            }
            if (!mayBeThere(message)) {
                throw failure("nobody has published " + message);
            }
        });
        String loss = problemOfRemovals();
        if (loss != null) {
            throw failure(loss);
        }
        checkLimits(after);
        checkMarkers();
        if (after.config().allowMsgSchedules()) {
            new ScheduleCheck(after).check();
        }
        if (after.config().allowMsgCounter()) {
            new CounterCheck(before, after).check();
        }
    }

    /** Which message is gone although no rule removes it; null if all is well. */
    @Nullable
    String problemOfRemovals() {
        return before.messages().headMap(after.last(), true).entrySet().stream()
                .filter(each -> !after.messages().containsKey(each.getKey()))
                .filter(each -> !mayRemove(each.getKey(), each.getValue()))
                .map(each -> "message " + each.getKey() + " is gone, and no rule removes it: " + each.getValue())
                .findFirst()
                .orElse(null);
    }

    private boolean mayBeThere(MessageView message) {
        boolean marks = before.config().subjectDeleteMarkerTtlNanos() > 0
                || after.config().subjectDeleteMarkerTtlNanos() > 0;
        return facts.published.containsKey(message.text())
                || after.config().allowMsgCounter()
                || after.config().mirror() != null
                || !message.header("Nats-Stream-Source").isEmpty()
                || message.isMarker()
                        && message.payload().isEmpty()
                        && (marks || before.messages().containsValue(message));
    }

    private void checkMarkers() {
        String problem = problemOfMarkers();
        if (problem != null) {
            throw failure(problem);
        }
    }

    /** Which subject has lost all its messages by their age, and nothing says so; null if all is well. */
    @Nullable
    String problemOfMarkers() {
        StreamConfig config = after.config();
        boolean isSure = config.subjectDeleteMarkerTtlNanos() > 0
                && config.equals(before.config())
                && config.retention() == RetentionPolicy.LIMITS
                && config.maxMsgs() <= 0
                && config.maxBytes() <= 0
                && !facts.wasFull;
        Set<String> gone = new TreeSet<>(before.counts().keySet());
        gone.removeAll(after.counts().keySet());
        gone.removeIf(subject -> !isSure || !lacksMarker(subject));
        return gone.isEmpty()
                ? null
                : "no marker says that " + gone + " have lost their messages: " + before.messages() + "\nare now "
                        + after.messages();
    }

    private boolean lacksMarker(String subject) {
        StreamConfig config = after.config();
        long lastDeadline = 0;
        for (Map.Entry<Long, MessageView> message : before.messages().entrySet()) {
            MessageView view = message.getValue();
            if (view.subject().equals(subject)) {
                if (view.isMarker()
                        || view.deadline(config) > now.nanos()
                        || message.getKey() <= now.unsureUpTo()
                        || asked.explain(message.getKey(), before, after)) {
                    return false;
                }
                lastDeadline = Math.max(lastDeadline, view.deadline(config));
            }
        }
        return now.nanos() < lastDeadline + config.subjectDeleteMarkerTtlNanos();
    }

    private boolean mayRemove(long sequence, MessageView message) {
        return mayRemove(before.config(), sequence, message)
                || mayRemove(after.config(), sequence, message)
                || asked.explain(sequence, before, after)
                || ScheduleCheck.mayHaveFired(message, facts.latestDateNanos);
    }

    private boolean mayRemove(StreamConfig config, long sequence, MessageView message) {
        return retention.mayRemove(config.retention(), sequence, message)
                || now.mayBeTooOld(sequence, message, config)
                || hasOldDateInMirror(config, message)
                || mayBeDisplaced(config, sequence, message);
    }

    /** A mirror has only the origin's date of a message, and cannot know that the clock was set forward before it was copied. */
    private boolean hasOldDateInMirror(StreamConfig config, MessageView message) {
        return config.mirror() != null
                && config.maxAgeNanos() > 0
                && message.timeNanos() + config.maxAgeNanos() <= facts.latestDateNanos;
    }

    /** Whether it was the oldest, and enough messages have followed it to reach a limit. Some may have come and gone unseen. */
    private boolean mayBeDisplaced(StreamConfig config, long sequence, MessageView message) {
        NavigableMap<Long, MessageView> later = new TreeMap<>(before.messages().tailMap(sequence, false));
        later.putAll(after.messages().tailMap(sequence, false));
        long unseen = Math.max(0, after.last() - before.last())
                - later.tailMap(before.last(), false).size();
        long bytes = sizeOf(message)
                + later.values().stream().mapToLong(StreamStep::sizeOf).sum()
                + unseen * SIZE_MAX;
        Collection<MessageView> older = after.messages().headMap(sequence).values();
        Predicate<MessageView> hasSubject = each -> each.subject().equals(message.subject());
        boolean isFull = (config.maxMsgs() > 0 && later.size() + unseen >= config.maxMsgs())
                || (config.maxBytes() > 0 && bytes > config.maxBytes());
        boolean isSubjectFull = config.maxMsgsPerSubject() > 0
                && later.values().stream().filter(hasSubject).count() + unseen >= config.maxMsgsPerSubject();
        return (isFull && older.isEmpty()) || (isSubjectFull && older.stream().noneMatch(hasSubject));
    }

    private static long sizeOf(MessageView message) {
        return (long) message.text().length() + message.headers().length() + OVERHEAD_MAX;
    }

    /** Fails if the stream holds more than it may. */
    static void checkLimits(StreamSnapshot stream) {
        StreamConfig config = stream.config();
        int size = stream.messages().size();
        boolean old = config.discard() == DiscardPolicy.OLD;
        boolean tooMany = old && config.maxMsgs() > 0 && size > config.maxMsgs();
        boolean tooLarge = old && config.maxBytes() > 0 && stream.bytes() > config.maxBytes();
        boolean tooManyOfOne = config.maxMsgsPerSubject() > 0
                && stream.counts().values().stream().anyMatch(count -> count > config.maxMsgsPerSubject());
        if (tooMany || tooLarge || tooManyOfOne) {
            throw new AssertionError(config.name() + " is beyond its limits (" + config.maxMsgs() + ", "
                    + config.maxBytes() + " bytes, " + config.maxMsgsPerSubject() + " of a subject): " + size + ", "
                    + stream.bytes() + " bytes, " + stream.counts());
        }
    }

    /** Fails if the same message was stored twice within the time in which the stream knows it again. */
    static void checkDuplicates(StreamSnapshot stream, long windowNanos, long unsureUpTo) {
        Map<String, MessageView> seen = new HashMap<>();
        for (MessageView message : stream.messages().tailMap(unsureUpTo, false).values()) {
            String id = message.header("Nats-Msg-Id");
            MessageView earlier = id.isEmpty() ? null : seen.put(id, message);
            if (earlier != null && TrueTime.of(message.timeNanos()) - TrueTime.of(earlier.timeNanos()) < windowNanos) {
                throw new AssertionError(stream.config().name() + " has twice: " + earlier + " and " + message);
            }
        }
    }

    private AssertionError failure(String text) {
        return new AssertionError(after.config().name() + ": " + text);
    }
}
