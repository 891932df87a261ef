package dev.natsbroker.broker.jetstream.store.file;

/**
 * The parts of a store that loading and repairing work on.
 *
 * @param description the configuration
 * @param extras the ids of messages and the note
 * @param consumers the consumers
 * @param reading reads messages
 * @param changes appends and purges without logging
 * @param removal removes single messages
 * @param replay applies the log
 * @param checkpoints gathers checkpoints
 */
record StoreParts(
        StreamDescription description,
        StreamExtras extras,
        Consumers consumers,
        MessageReading reading,
        MessageChanges changes,
        MessageRemoval removal,
        StreamReplay replay,
        CheckpointCapture checkpoints) {}
