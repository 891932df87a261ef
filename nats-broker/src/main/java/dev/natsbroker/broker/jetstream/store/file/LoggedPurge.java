package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import org.jspecify.annotations.Nullable;

/**
 * A purge of a stream, in steps. Owned by the stream's lane.
 *
 * <p>It is logged once, before the first message goes, and a recovery does all of it at that place. What is logged while it goes on does not
 * change what becomes of it: new messages lie after it, and what else is removed would have gone anyway. Only a checkpoint in between holds
 * a half of it, and has the journal forget the entry, so that the next step logs it again.
 */
final class LoggedPurge implements Purge {
    /** So many messages to be kept are looked for one by one, more by segment. */
    private static final int FEW_KEPT = 64;

    private final StreamCore core;
    private final JournalEntries entries;
    private final SubjectSearch search;
    private final MessageChanges changes;
    private final SubjectFilter filter;
    private final byte[] filterBytes;
    /** Where the stream goes on if that is ahead, else 0. */
    private final long jump;
    /** Everything that matches below goes, once nothing is {@link #toKeep} any more. */
    private long below;

    private long toKeep;
    private @Nullable MessagePurge applied;
    private long loggedFor;

    LoggedPurge(
            StreamCore core,
            JournalEntries entries,
            SubjectSearch search,
            MessageChanges changes,
            byte[] filterBytes,
            long belowSequence,
            long keep) {
        this.core = core;
        this.entries = entries;
        this.search = search;
        this.changes = changes;
        this.filter = SubjectFilter.of(filterBytes);
        this.filterBytes = filterBytes;
        this.below = Math.min(belowSequence, core.last + 1);
        this.jump = filter.isAll() && belowSequence > core.last + 1 ? belowSequence - 1 : 0;
        this.toKeep = keep;
    }

    @Override
    public long removed() {
        return applied == null ? 0 : applied.removed();
    }

    @Override
    public int step(int work) {
        core.writer.ensureAlive();
        MessagePurge purge = applied;
        int left = work;
        if (purge == null) {
            left = passKept(core.table.prepare(filter, work));
            if (left == 0 && jump > 0) {
                left = Math.min(1, passKept(Integer.MAX_VALUE)); // what is stored next must come after the purge
            }
            if (left == 0 || jump <= core.last && !isAnythingThere()) {
                return left;
            }
        }
        return goOn(purge, left);
    }

    /** Moves {@link #below} back over what stays; returns what is left of the work. */
    private int passKept(int work) {
        int left = work;
        while (toKeep > 0 && left > 0) {
            if (toKeep <= FEW_KEPT) {
                below = search.previous(filter, below - 1);
                toKeep = below == 0 ? 0 : toKeep - 1;
                left = Math.max(0, left - FEW_KEPT);
            } else {
                left = Math.max(0, left - passKeptOfSegment());
            }
        }
        return toKeep > 0 ? 0 : Math.max(work == 0 ? 0 : 1, left);
    }

    /** The same for those of the last segment before {@link #below}; returns the work. */
    private int passKeptOfSegment() {
        int number = Math.min(core.segments.numberOf(below - 1), core.segments.size() - 1);
        while (number >= 0 && core.segments.get(number).first >= below) {
            number--;
        }
        if (number < 0) {
            below = 0;
            toKeep = 0;
            return 0;
        }
        Segment segment = core.segments.get(number);
        SegmentIndex index = core.indexForChange(segment);
        boolean[] matching = segment.messages == 0 ? null : search.matchingIn(filter, index);
        int end = (int) (Math.min(below - 1, segment.last) - segment.first);
        below = segment.first;
        for (int i = matching == null ? -1 : segment.deleted.previousClear(end);
                i >= 0 && matching != null;
                i = segment.deleted.previousClear(i - 1)) {
            if (matching[index.locals[i]] && --toKeep == 0) {
                below = segment.first + i;
                break;
            }
        }
        return (end + index.subjects) / FEW_KEPT + 1;
    }

    private boolean isAnythingThere() {
        if (core.messages == 0 || below <= core.first) {
            return false;
        }
        if (filter.isAll() || !search.isFew(filter)) {
            return true;
        }
        long first = search.next(filter, core.first);
        return first != 0 && first < below;
    }

    private int goOn(@Nullable MessagePurge begun, int work) {
        if (begun == null && jump > core.last) {
            core.writer.ensureCapacity(core.last + 1);
        }
        if (begun == null || loggedFor != core.checkpointNumber) {
            loggedFor = core.checkpointNumber;
            core.position = entries.purge(below, jump, filterBytes);
        }
        core.dirty = true;
        try {
            MessagePurge purge = begun == null ? begin() : begun;
            return purge.step(work);
        } catch (RuntimeException | Error e) {
            core.writer.fail(e);
            throw e;
        }
    }

    private MessagePurge begin() {
        MessagePurge purge = changes.purge(filter, filterBytes, below);
        applied = purge;
        if (jump > core.last) {
            changes.skip(jump, 0);
        }
        return purge;
    }
}
