package dev.natsbroker.broker.jetstream.peer;

import org.jspecify.annotations.Nullable;

/**
 * A server in the catalog.
 *
 * @param name its name
 * @param profile the profile that it last reported
 * @param removed whether an operator has removed it; it joins again when it starts again
 * @param removedRun the {@linkplain Heartbeat#run run} that was removed, empty if none had been heard; null if it is a member, or if a version
 *     before 0.5.0 has stored the removal
 */
public record ServerRecord(
        String name,
        ServerProfile profile,
        boolean removed,
        @Nullable String removedRun) {

    /** A member. */
    public ServerRecord(String name, ServerProfile profile) {
        this(name, profile, false, null);
    }

    /** This server after the removal of one of its runs. */
    public ServerRecord removedIn(String run) {
        return new ServerRecord(name, profile, true, run);
    }

    /** Whether its removal applies to the server that has this store and run. If either run is unknown, the store decides. */
    public boolean excludes(String store, String run) {
        return removed
                && profile.store().equals(store)
                && (removedRun == null || run.isEmpty() || removedRun.equals(run));
    }
}
