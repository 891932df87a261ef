package dev.natsbroker.broker.jetstream.store.file.format;

/** The kinds of data that a stream replica can lack. Each part is a set of numbers; a repair requests the parts in this order. Stored by ordinal. */
public enum RepairPart {
    /** The configuration, the note and the producers, as the single number 1. */
    DESCRIPTION,
    /** Consumers, by id. Their local state is stale and accepts no changes. */
    CONSUMERS,
    /** The ids of messages, by sequence: all from one sequence on. */
    IDS,
    /** Sequences whose messages the store may still have although they were deleted. */
    DELETIONS,
    /** Sequences whose messages the store cannot read although they may not be deleted. */
    MESSAGES
}
