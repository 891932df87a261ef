package dev.natsbroker.broker.jetstream.store;

/**
 * A purge that is done in steps, see {@link StreamStore#beginPurge}. Between them the store takes all other changes. The oldest messages go
 * first, so that every intermediate state is what a purge up to a lower sequence would have left.
 */
public interface Purge extends IncrementalTask {
    /** How many messages it has removed so far. */
    long removed();
}
