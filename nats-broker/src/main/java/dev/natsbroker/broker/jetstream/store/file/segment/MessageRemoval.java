package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import dev.natsbroker.broker.jetstream.store.RemovalListener;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import dev.natsbroker.broker.jetstream.store.file.state.LostSubjects;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectCatalog;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Removes messages from the indexes and totals of a store. Owned by the stream's lane. */
public final class MessageRemoval {
    private static final int AT_ONCE_MIN = 1 << 16;
    private static final int KEPT_AT_ONCE_MAX = 1 << 18;

    /** Subjects in memory are subtracted quickly, so fewer kept messages are worth a turn that cannot be divided. */
    private static final int KEPT_IN_MEMORY_MAX = 1 << 14;

    private final StoreContext context;
    private final SubjectCatalog subjects;
    private final Segments segments;
    private final SegmentWriter writer;
    private final MessageTotals totals;
    private final MessageLocator locator;

    /** The sequences whose records the next checkpoint overwrites, if they are deleted. */
    private SequenceSet erasures = new SequenceSet();

    private @Nullable RemovalListener listener;
    private RangeVisitor onErased = (from, to) -> {};
    private byte[] subject = new byte[64];

    MessageRemoval(
            StoreContext context,
            SubjectCatalog subjects,
            Segments segments,
            SegmentWriter writer,
            MessageTotals totals,
            MessageLocator locator) {
        this.context = context;
        this.subjects = subjects;
        this.segments = segments;
        this.writer = writer;
        this.totals = totals;
        this.locator = locator;
    }

    public void listener(RemovalListener removalListener) {
        listener = removalListener;
    }

    /** Sets what is notified of each range whose removed messages are erased. */
    public void onErased(RangeVisitor visitor) {
        onErased = visitor;
    }

    /** Makes sure that a live message can be removed, before that is logged. The store fails otherwise. */
    void prepare(Segment segment, long sequence) {
        locator.locateForChange(segment, sequence);
    }

    /** Removes a live message. */
    void remove(Segment segment, long sequence, boolean erase) {
        locator.locateForChange(segment, sequence);
        if (erase && segment == segments.newest() && locator.offset >= segment.written) {
            writer.erase(locator.offset); // so that it never reaches the file
        }
        writer.deleted(sequence, sequence);
        leave(segment, sequence);
        if (erase) {
            eraseRemoved(sequence, sequence);
        }
    }

    /** Handles a message that turned out to be damaged: it is dropped without persisting a deletion. A replica keeps its entry, for the repair. */
    void lose(Segment segment, long sequence, String reason) {
        SegmentIndex index = segments.indexForChange(segment);
        int entry = (int) (sequence - segment.first);
        locator.take(index, entry);
        int next = entry + 1 < index.entries ? index.offsets[entry + 1] : SegmentIndex.NONE;
        int length = Math.min(locator.size, (next == SegmentIndex.NONE ? segment.written : next) - locator.offset);
        segment.damaged = true;
        context.progress().markDirty();
        context.damage().lost(sequence, sequence);
        context.damage().bytes(locator.size);
        context.damage()
                .report("Message " + sequence + " at " + segments.placeOf(segment, locator.offset, length) + " is "
                        + reason);
        if (context.hasReplicas()) {
            context.log().assetDamaged(context.asset(), context.progress().isInGroup());
        } else {
            forget(segment, sequence);
        }
    }

    /** Removes a damaged message without recording it as deleted, and remembers its subject if it was the last one there. */
    void forget(Segment segment, long sequence) {
        boolean outer = context.readErrors().repeatable(false);
        try {
            locator.locateForChange(segment, sequence);
            if (subjects.find(locator.subject, locator.subjectOffset, locator.subjectLength)
                            .last()
                    == sequence) {
                context.damage()
                        .subjects()
                        .add(locator.subject, locator.subjectOffset, locator.subjectLength, sequence);
            }
            leave(segment, sequence);
        } finally {
            context.readErrors().repeatable(outer);
        }
    }

    /** Deletes the lost last messages of the matching subjects in a range, {@code to} inclusive, so that no start finds them again. */
    void removeLost(SubjectFilter filter, long from, long to) {
        if (context.damage().subjects().isEmpty()) {
            return;
        }
        for (LostSubjects.Entry lost : context.damage().subjects().between(filter, from, to)) {
            context.damage().subjects().forget(lost);
            context.damage().notLost(lost.sequence(), lost.sequence());
            writer.deleted(lost.sequence(), lost.sequence());
            context.progress().markDirty();
        }
    }

    /** Removes a live message of any segment without recording it as deleted. */
    public void forget(long sequence) {
        forget(Objects.requireNonNull(segments.live(sequence)), sequence);
    }

    /** Removes the message that the locator describes, and notifies the listener. */
    private void leave(Segment segment, long sequence) {
        int length = locator.subjectLength;
        if (listener != null) {
            subject = length > subject.length ? new byte[length] : subject;
            System.arraycopy(locator.subject, locator.subjectOffset, subject, 0, length);
        }
        long before = totals.bytes();
        subtract(segment, sequence);
        if (sequence == totals.first()) {
            totals.findFirstAfter(sequence);
        }
        if (listener != null) {
            listener.removed(sequence, subject, 0, length, before - totals.bytes());
        }
    }

    /** Subtracts the message that the locator describes from all totals. */
    private void subtract(Segment segment, long sequence) {
        segment.remove((int) (sequence - segment.first), locator.size);
        totals.removed(1, locator.size);
        subjects.remove(locator.subject, locator.subjectOffset, locator.subjectLength, sequence);
    }

    /** Erases what the files still hold of the removed messages in a range, {@code to} inclusive. */
    public void eraseRemoved(long from, long to) {
        erasures.add(Math.max(1, from), to);
        onErased.range(from, to);
        context.progress().markErased();
        context.progress().markDirty();
        context.log().eraseEntries();
    }

    boolean hasErasures() {
        return erasures.count() > 0;
    }

    /** Returns and clears the erasures that are due at the next checkpoint. A lost or missing message is not removed, and may yet be read. */
    SequenceSet takeErasures() {
        SequenceSet taken = erasures;
        erasures = new SequenceSet();
        if (taken.count() > 0) {
            context.damage().sequences().forEach(taken::remove);
            context.missing().of(RepairPart.MESSAGES).forEach(taken::remove);
        }
        return taken;
    }

    /** Requeues erasures that could not be performed. */
    void giveBack(SequenceSet notDone) {
        notDone.forEach(erasures::add);
    }

    /** Notifies the listener that everything that {@code filter} matched between the two sequences was purged. */
    void purged(byte[] filter, long from, long to) {
        if (listener != null) {
            listener.purged(filter, from, to);
        }
    }

    /**
     * Removes at most {@code most} of the oldest messages, from the live one at {@code from} to before {@code end}. {@link #cleared} must
     * follow.
     *
     * @return the sequence to continue from, which may be past the end
     */
    long clear(Segment segment, long from, long end, int most) {
        SegmentIndex index = segments.indexForChange(segment);
        int endEntry = (int) (end - segment.first);
        int entry = (int) (from - segment.first);
        for (int i = 0; i < most && entry < endEntry; i++) {
            locator.take(index, entry);
            subtract(segment, segment.first + entry);
            entry = segment.deleted.nextClear(entry + 1);
        }
        return segment.first + entry;
    }

    /** Whether {@link #clearAtOnce} is much faster than {@link #clear} for a purge that leaves this many messages. */
    boolean prefersAtOnce(long kept) {
        return kept <= (subjects.isOnDisk() ? KEPT_AT_ONCE_MAX : KEPT_IN_MEMORY_MAX)
                && totals.messages() > Math.max(AT_ONCE_MIN, 4 * kept);
    }

    /** Removes all messages before {@code end} by whole segments, and derives the subjects from the rest. {@link #cleared} must follow. */
    void clearAtOnce(long end) {
        for (Segment segment : segments.all()) {
            if (segment.last < end) {
                totals.removed(segment.messages, segment.bytes);
                segment.removeAll();
            } else if (segment.first < end && segment.messages > 0) {
                int[] sizes = segments.indexForChange(segment).sizes;
                for (int i = segment.deleted.nextClear(0);
                        segment.first + i < end;
                        i = segment.deleted.nextClear(i + 1)) {
                    totals.removed(1, sizes[i]);
                    segment.remove(i, sizes[i]);
                }
            }
        }
        subjects.recount();
    }

    /** Ends a series of {@link #clear}: records the range as deleted, and finds the oldest message that is left. */
    void cleared(long from, long to) {
        writer.deleted(from, to);
        totals.findFirstAfter(to);
    }

    /** Removes a live message that belongs to a purge, which is reported to the listener as a whole. */
    void take(Segment segment, long sequence) {
        locator.locateForChange(segment, sequence);
        subtract(segment, sequence);
        writer.deleted(sequence, sequence);
        if (sequence == totals.first()) {
            totals.findFirstAfter(sequence);
        }
    }
}
