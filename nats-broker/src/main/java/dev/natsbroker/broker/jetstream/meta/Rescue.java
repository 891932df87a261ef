package dev.natsbroker.broker.jetstream.meta;

import java.util.List;

/**
 * A record that the cluster has continued without a majority, possibly losing data. The catalog retains these permanently: a server that
 * returns must not delete what may be the only copy.
 *
 * @param group the id of the group that has ended, or {@link MetaGroup#ID}
 * @param epoch for the meta group, the id of the epoch that has begun
 * @param before the revision before it. Those up to {@code revision} are skipped, because lost servers may have used them
 * @param revision the revision that recorded it
 * @param kept the numbers of copies in that group which the catalog does not name any more, but which may be the last ones of their streams
 */
public record Rescue(long group, long epoch, long before, long revision, List<Long> kept) {
    /** Copies the list. */
    public Rescue {
        kept = List.copyOf(kept);
    }

    /** See {@link Catalog#hasLost}. */
    boolean hasLost(long number) {
        return before < number && number < revision || kept.contains(number);
    }
}
