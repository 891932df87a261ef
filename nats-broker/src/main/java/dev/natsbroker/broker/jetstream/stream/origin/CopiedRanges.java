package dev.natsbroker.broker.jetstream.stream.origin;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a source has copied, by their sequences and timestamps at the origin. Both rise within a range. Another range begins where the
 * origin's history has changed, or its clock was set back; the former ones stay, because a later restore can bring their messages back. The end of
 * the last range is the source's position. Owned by the lane.
 */
final class CopiedRanges {
    private static final int RANGES_MAX = 8;
    private static final int NONE = -1;
    private static final String ACKNOWLEDGED = "ack";

    private final List<Range> ranges = new ArrayList<>(1);

    private boolean areAcknowledged;

    /** The range of this connection's last delivery. */
    private int followed = NONE;

    private long followedNanos;

    /** Reads {@link #text}; empty for anything else. */
    static CopiedRanges parse(String text) {
        CopiedRanges parsed = new CopiedRanges();
        for (String part : text.split(",", RANGES_MAX + 1)) {
            Range range = Range.parse(part);
            if (range != null) {
                parsed.ranges.add(range);
            } else if (part.equals(ACKNOWLEDGED)) {
                parsed.areAcknowledged = true;
            } else {
                return new CopiedRanges();
            }
        }
        return parsed;
    }

    String text() {
        StringJoiner text = new StringJoiner(",");
        ranges.forEach(range -> text.add(range.text()));
        return (areAcknowledged() ? text.add(ACKNOWLEDGED) : text).toString();
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** The sequence of the last copied message. */
    long lastSequence() {
        return last().last;
    }

    private Range last() {
        return ranges.get(ranges.size() - 1);
    }

    /** Whether the origin keeps a consumer, which knows what was copied. */
    boolean areAcknowledged() {
        return areAcknowledged && !isEmpty();
    }

    /** The deliveries of another connection follow. */
    void connected(boolean acknowledges) {
        areAcknowledged = acknowledges;
        followed = NONE;
    }

    /** Whether the next delivery was copied. A history does not return to a range that it has left, even if a wrong clock suggests so. */
    boolean has(long sequence, long nanos) {
        if (followed == NONE && continuesLast(sequence, nanos)) {
            return false;
        }
        for (int i = ranges.size() - 1; i >= 0; i--) {
            Range range = ranges.get(i);
            if (i < followed && range.beginsWith(sequence, nanos)) {
                // An old backup has brought messages from before the source's first one.
                ranges.add(i, ranges.remove(followed));
                follow(i + 1, nanos);
                return true;
            }
            if (i >= followed && range.contains(sequence, nanos, i == followed ? followedNanos : 0)) {
                follow(i, nanos);
                return true;
            }
        }
        return false;
    }

    private void follow(int range, long nanos) {
        followed = range;
        followedNanos = nanos;
    }

    private boolean continuesLast(long sequence, long nanos) {
        return !isEmpty() && sequence > last().last && nanos >= last().lastNanos;
    }

    /** Counts as copied all messages up to a sequence and a time, which the source has passed without keeping their timestamps. */
    void addAllUpTo(long sequence, long nanos) {
        ranges.add(new Range(0, 0, sequence, nanos));
    }

    /** Adds a delivery; returns whether it begins a range. */
    boolean add(long sequence, long nanos) {
        boolean continues = (followed == NONE || followed == ranges.size() - 1)
                && continuesLast(sequence, nanos)
                && last().isOrdered();
        if (continues) {
            last().last = sequence;
            last().lastNanos = nanos;
        } else {
            ranges.add(new Range(sequence, nanos, sequence, nanos));
        }
        if (ranges.size() > RANGES_MAX) {
            Range oldest = ranges.remove(0);
            ranges.set(0, oldest.mergedWith(ranges.get(0)));
        }
        follow(ranges.size() - 1, nanos);
        return !continues;
    }

    /** If {@code first} is 0, the others are only bounds. */
    private static final class Range {
        private static final Pattern TEXT = Pattern.compile("(\\d+)@(\\d+)-(\\d+)@(\\d+)");

        private final long first;
        private final long firstNanos;
        private long last;
        private long lastNanos;

        Range(long first, long firstNanos, long last, long lastNanos) {
            this.first = first;
            this.firstNanos = firstNanos;
            this.last = last;
            this.lastNanos = lastNanos;
        }

        static @Nullable Range parse(String text) {
            Matcher parts = TEXT.matcher(text);
            if (!parts.matches()) {
                return null;
            }
            long[] numbers = IntStream.rangeClosed(1, parts.groupCount())
                    .mapToLong(i -> SourceHeader.number(parts.group(i)))
                    .toArray();
            return Arrays.stream(numbers).anyMatch(number -> number < 0)
                    ? null
                    : new Range(numbers[0], numbers[1], numbers[2], numbers[3]);
        }

        String text() {
            return first + "@" + firstNanos + '-' + last + '@' + lastNanos;
        }

        boolean isOrdered() {
            return first > 0;
        }

        boolean beginsWith(long sequence, long nanos) {
            return sequence == first && nanos == firstNanos;
        }

        /** @param previousNanos the time of an earlier message of this range, or 0 */
        boolean contains(long sequence, long nanos, long previousNanos) {
            if (sequence < first || sequence > last || nanos < firstNanos || nanos > lastNanos) {
                return false;
            }
            return !isOrdered()
                    || (nanos >= previousNanos
                            && (sequence > first || nanos == firstNanos)
                            && (sequence < last || nanos == lastNanos));
        }

        Range mergedWith(Range other) {
            return new Range(
                    0,
                    Math.min(firstNanos, other.firstNanos),
                    Math.max(last, other.last),
                    Math.max(lastNanos, other.lastNanos));
        }
    }
}
