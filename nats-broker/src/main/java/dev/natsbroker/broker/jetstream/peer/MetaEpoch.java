package dev.natsbroker.broker.jetstream.peer;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which log is that of the meta group: each time that the group is continued without a majority it gets a new one. No log can decide that, so it
 * spreads by heartbeats.
 *
 * @param history the random ids of all epochs after the first, ending with this one's
 * @param lastLossy the latest of them that may have lost changes of the catalog; 0 for none
 * @param continuation how this one has begun; null for the first
 */
public record MetaEpoch(
        List<Long> history, long lastLossy, @Nullable Continuation continuation) {

    /** That of a cluster which has never lost its majority. */
    public static final MetaEpoch FIRST = new MetaEpoch(List.of(), 0, null);

    /** Copies the list. */
    public MetaEpoch {
        history = List.copyOf(history);
    }

    /** The name of the folder of an epoch's replica, and the end of the name of its group. */
    public static String nameOf(long id) {
        return id == 0 ? "meta" : "meta-" + Long.toHexString(id);
    }

    /** 0 for the first. */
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

    /** Whether the two were continued apart from each other. */
    public boolean divergesFrom(MetaEpoch other) {
        return id() != other.id() && !isAfter(other) && !other.isAfter(this);
    }
}
