package dev.natsbroker.app.migrate;

/**
 * How far the migration of a stream has come. It follows from the two systems alone, so the command keeps no state.
 *
 * @param phase the phase
 * @param text the same for the operator, with what to do
 * @param info of the old stream
 * @param settings its settings in service, if they are still known
 */
record StreamStatus(Phase phase, String text, StreamDetails info, StreamSettings settings) {

    enum Phase {
        /** The old stream is in service; there may be a copy. */
        COPYING,
        /** Neither stream is in service. */
        FROZEN,
        /** The new stream is in service. */
        MOVED,
        /** The operator has to decide. */
        CONFLICT
    }

    static StreamStatus of(StreamDetails old, NewStream target) {
        StreamDetails found = target.find();
        if (found == null) {
            return StreamSettings.isFrozen(old)
                    ? of(
                            Phase.CONFLICT,
                            old,
                            "it is frozen in the old system and missing in the new one; to move it again, give it its subjects back")
                    : of(Phase.COPYING, old, "not copied; " + old.messages() + " messages");
        }
        StreamSettings saved = StreamSettings.savedIn(found);
        boolean isJustCreated = saved != null && target.original().isEmpty() && target.messages() == 0;
        if (!isJustCreated && !target.original().equals(old.created())) {
            return of(
                    Phase.CONFLICT,
                    old,
                    "the new system has another stream of this name; delete it there, or leave this one out");
        }
        return saved == null ? ofCompleted(old) : ofCopy(old, target, saved);
    }

    private static StreamStatus ofCompleted(StreamDetails old) {
        return StreamSettings.isFrozen(old) || !new StreamSettings(old.config()).acceptsWrites()
                ? of(Phase.MOVED, old, "moved")
                : of(
                        Phase.CONFLICT,
                        old,
                        "it was moved, but a client has given the old stream subjects again, so BOTH accept writes; delete one of them");
    }

    private static StreamStatus ofCopy(StreamDetails old, NewStream copy, StreamSettings saved) {
        return StreamSettings.isFrozen(old)
                ? new StreamStatus(
                        Phase.FROZEN,
                        "FROZEN by an interrupted switch; repeat the command without --status and --copy",
                        old,
                        saved)
                : of(
                        Phase.COPYING,
                        old,
                        "copied up to sequence " + copy.last() + " of " + old.last() + "; not switched");
    }

    private static StreamStatus of(Phase phase, StreamDetails old, String text) {
        return new StreamStatus(phase, text, old, new StreamSettings(old.config()));
    }
}
