package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.ProducerTable;
import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectCatalog;
import org.jspecify.annotations.Nullable;

/**
 * Purges a stream in steps. Owned by the stream's lane.
 *
 * <p>A purge is logged once, before the first message is removed, and a recovery replays all of it at that position. Entries that are logged
 * meanwhile do not change the result: new messages are beyond its range, and other removals would have happened anyway. A checkpoint between
 * two steps covers the entry but only a part of the purge, so the next step logs it again.
 */
public record LoggedPurges(
        StoreContext context,
        SubjectCatalog subjects,
        Segments segments,
        SegmentWriter writer,
        MessageTotals totals,
        SubjectSearch search,
        MessageChanges changes,
        ProducerTable producers) {
    /** Up to this many messages to keep are found one by one; more are counted by segment. */
    private static final int FEW_KEPT = 64;

    public Purge begin(byte[] filter, long belowSequence, long keep) {
        context.health().ensureAlive();
        return new Steps(filter, belowSequence, keep);
    }

    private final class Steps implements Purge {

        private final SubjectFilter filter;
        private final byte[] filterBytes;
        /** The new last sequence if the purge reaches beyond the stream, else 0. */
        private final long jump;
        /** Matching messages below this sequence are removed, once {@link #toKeep} is 0. */
        private long below;

        private long toKeep;
        private @Nullable MessagePurge applied;
        private long loggedFor;

        Steps(byte[] filterBytes, long belowSequence, long keep) {
            this.filter = SubjectFilter.of(filterBytes);
            this.filterBytes = filterBytes;
            this.below = Math.min(belowSequence, totals.last() + 1);
            this.jump = filter.isAll() && belowSequence > totals.last() + 1 ? belowSequence - 1 : 0;
            this.toKeep = keep;
        }

        @Override
        public long removed() {
            return applied == null ? 0 : applied.removed();
        }

        @Override
        public int step(int work) {
            context.health().ensureAlive();
            MessagePurge purge = applied;
            int left = work;
            if (purge == null) {
                left = passKept(subjects.prepare(filter, work));
                if (left == 0 && jump > 0) {
                    left = Math.min(1, passKept(Integer.MAX_VALUE)); // what is stored next must come after the purge
                }
                if (left == 0 || jump <= totals.last() && !isAnythingThere()) {
                    return left;
                }
            }
            return goOn(purge, left);
        }

        /** Moves {@link #below} back over the messages to keep; returns the unused budget. */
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

        /** Does the same for the last segment before {@link #below}; returns the work done. */
        private int passKeptOfSegment() {
            int number = Math.min(segments.numberOf(below - 1), segments.size() - 1);
            while (number >= 0 && segments.get(number).first >= below) {
                number--;
            }
            if (number < 0) {
                below = 0;
                toKeep = 0;
                return 0;
            }
            Segment segment = segments.get(number);
            SegmentIndex index = segments.indexForChange(segment);
            FilterScan matching = segment.messages == 0 ? null : search.scanOf(filter, index);
            int end = (int) (Math.min(below - 1, segment.last) - segment.first);
            below = segment.first;
            for (int i = matching == null ? -1 : segment.deleted.previousClear(end);
                    i >= 0 && matching != null;
                    i = segment.deleted.previousClear(i - 1)) {
                if (matching.matches(index.locals[i]) && --toKeep == 0) {
                    below = segment.first + i;
                    break;
                }
            }
            return (end + index.names.size()) / FEW_KEPT + 1;
        }

        private boolean isAnythingThere() {
            if (!context.damage().subjects().between(filter, 1, below - 1).isEmpty()) {
                return true;
            }
            if (totals.messages() == 0 || below <= totals.first()) {
                return false;
            }
            if (filter.isAll() || !search.isFew(filter)) {
                return true;
            }
            long first = search.next(filter, totals.first());
            return first != 0 && first < below;
        }

        private int goOn(@Nullable MessagePurge begun, int work) {
            if (begun == null && jump > totals.last()) {
                writer.ensureCapacity(totals.last() + 1);
                producers.beforeAdvance();
            }
            if (begun == null || loggedFor != context.progress().checkpointNumber()) {
                loggedFor = context.progress().checkpointNumber();
                context.entries().purge(below, jump, filterBytes);
            }
            context.progress().markDirty();
            try {
                MessagePurge purge = begun == null ? begin() : begun;
                return purge.step(work);
            } catch (RuntimeException | Error e) {
                context.health().fail(e);
                throw e;
            }
        }

        private MessagePurge begin() {
            MessagePurge purge = changes.purge(filter, filterBytes, below);
            applied = purge;
            if (jump > totals.last()) {
                changes.skip(jump, 0);
            }
            return purge;
        }
    }
}
