package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.time.Instant;

/**
 * A stream's move to other servers. They copy its messages while it runs; then it is frozen, they copy the rest, and it continues there. If
 * some servers keep the stream, it may first be frozen for their {@linkplain #isExporting exports}, from which the target then starts.
 *
 * @param target where it goes
 * @param frozenAt the revision of the catalog that has frozen it; 0 while it runs
 * @param since when the move began
 * @param origin the configuration before the move, whose replicas and placement are restored if it is canceled
 * @param inPlace whether it goes to another group of the same servers, each of which exports its own files. Such a move is frozen from its
 *     beginning to its end, so that all exports are equal
 * @param exportedAt the position in the old group's log of the exports that the target has started from; 0 if it has started empty
 * @param copiesAll whether the move has started again, and must not try exports
 */
public record Move(
        Assignment target,
        long frozenAt,
        Instant since,
        StreamConfig origin,
        boolean inPlace,
        long exportedAt,
        boolean copiesAll) {

    /** A move to an empty target. */
    static Move to(Assignment target, Instant since, StreamConfig origin) {
        return new Move(target, 0, since, origin, false, 0, false);
    }

    /** A move in place, frozen by the revision that places its target. */
    static Move inPlaceTo(Assignment target, Instant since, StreamConfig origin) {
        return new Move(target, target.copy(), since, origin, true, 0, false);
    }

    /** Whether the stream is frozen for exports. They go to a copy that the freezing revision has placed, so all that it gets are equal. */
    public boolean isExporting() {
        return frozenAt == target.copy();
    }

    /** The same move, frozen by a revision; 0 lets the stream run again. */
    Move freeze(long revision) {
        return new Move(target, revision, since, origin, inPlace, exportedAt, copiesAll);
    }

    /** The same move, frozen by a revision for exports to a new copy. */
    Move exporting(long revision) {
        return new Move(newCopy(revision), revision, since, origin, false, 0, false);
    }

    /** The same move, with the stream running again after its exports at a position. */
    Move exported(long position) {
        return new Move(target, 0, since, origin, false, position, false);
    }

    /** The same move from its beginning, to an empty copy that a revision places. */
    Move restarted(long revision) {
        return new Move(newCopy(revision), 0, since, origin, false, 0, true);
    }

    /** The same move to the same copy, whose group has been continued. */
    Move withTarget(Assignment continued) {
        return new Move(continued, frozenAt, since, origin, inPlace, exportedAt, copiesAll);
    }

    private Assignment newCopy(long revision) {
        return new Assignment(revision, target.group(), target.servers());
    }
}
