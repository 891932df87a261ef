package dev.natsbroker.broker.jetstream.store;

/**
 * An incremental purge, see {@link StreamStore#beginPurge}. Between its steps the store accepts all other changes. The oldest messages are
 * removed first, so that every intermediate state equals a purge up to a lower sequence.
 */
public interface Purge extends IncrementalTask {
    /** How many messages it has removed so far. */
    long removed();
}
