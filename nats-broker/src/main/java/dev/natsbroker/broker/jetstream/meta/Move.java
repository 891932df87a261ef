package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.time.Instant;

/**
 * A stream's move to other servers. They copy its messages while it runs; then it is frozen, they copy the rest, and it continues there.
 *
 * @param target where it goes
 * @param frozenAt the revision of the catalog that has frozen it; 0 while it runs
 * @param since when the move began
 * @param origin the configuration before the move, whose replicas and placement are restored if it is canceled
 * @param inPlace whether it goes to another group of the same servers, each of which exports its own files. Such a move is frozen from its
 *     beginning to its end, so that all exports are equal
 */
public record Move(Assignment target, long frozenAt, Instant since, StreamConfig origin, boolean inPlace) {
    /** A move that copies the stream. */
    public Move(Assignment target, long frozenAt, Instant since, StreamConfig origin) {
        this(target, frozenAt, since, origin, false);
    }

    /** The same move, frozen by a revision; 0 lets the stream run again. */
    Move freeze(long revision) {
        return new Move(target, revision, since, origin);
    }
}
