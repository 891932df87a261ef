package dev.natsbroker.broker.jetstream.peer;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the current log of the meta group, which gets a new log each time it is continued without a majority. No log can decide that, so
 * the epoch spreads through heartbeats.
 *
 * @param history the random ids of all epochs after the first, ending with this one's
 * @param lastLossy the latest of them that may have lost changes of the catalog; 0 for none
 * @param continuation how this one has begun; null for the first
 */
public record MetaEpoch(
        List<Long> history, long lastLossy, @Nullable Continuation continuation) {

    /** The epoch of a cluster that has never lost its majority. */
    public static final MetaEpoch FIRST = new MetaEpoch(List.of(), 0, null);

    /** Copies the list. */
    public MetaEpoch {
        history = List.copyOf(history);
    }

    /** The directory name of an epoch's replica, and the suffix of its group name. */
    public static String nameOf(long id) {
        return id == 0 ? "meta" : "meta-" + Long.toHexString(id);
    }

    /** The id of this epoch; 0 for the first. */
    public long id() {
        return history.isEmpty() ? 0 : history.get(history.size() - 1);
    }

    /** The epoch after this one, with an id that is not 0. */
    public MetaEpoch next(long id, Continuation how) {
        List<Long> longer = new ArrayList<>(history);
        longer.add(id);
        return new MetaEpoch(longer, how.isLossless() ? lastLossy : id, how);
    }

    /** Whether this one descends from {@code other}. */
    public boolean isAfter(MetaEpoch other) {
        return history.size() > other.history.size()
                && history.subList(0, other.history.size()).equals(other.history);
    }

    /** Whether the two were continued independently. */
    public boolean divergesFrom(MetaEpoch other) {
        return id() != other.id() && !isAfter(other) && !other.isAfter(this);
    }
}
