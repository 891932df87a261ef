package dev.natsbroker.broker.jetstream.store.file.format;

/** What a replica of a stream can lack. Each part is a set of numbers; a repair asks for the parts in this order. Stored by ordinal. */
public enum RepairPart {
    /** The configuration and the note, as the one number 1. */
    DESCRIPTION,
    /** Consumers by their ids. What the store still has of them is out of date, and takes no changes. */
    CONSUMERS,
    /** The ids of messages, by sequence: all from one sequence on. */
    IDS,
    /** Sequences whose messages the store may still have although they were deleted. */
    DELETIONS,
    /** Sequences whose messages the store cannot read although they may not be deleted. */
    MESSAGES
}
