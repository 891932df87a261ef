package dev.natsbroker.broker.jetstream.store.file;

import java.util.Set;

/** Compares a store with an {@link Inventory}; what is missing is damage. Owned by the stream's lane. */
public final class Stocktaking {

    private final StreamCore core;
    private final Consumers consumers;
    private final Remembered remembered;

    Stocktaking(StreamCore core, Consumers consumers, Remembered remembered) {
        this.core = core;
        this.consumers = consumers;
        this.remembered = remembered;
    }

    /** What the checkpoint consists of that was captured last, if nothing has changed since. */
    public Inventory take() {
        return new Inventory(
                core.checkpointNumber, consumers.ids(), remembered.ids.fileNames(), remembered.note().length > 0);
    }

    /** Checks a store that was just opened. It may stand at a later checkpoint: then {@link #finish} has to follow its replay. */
    void begin(Inventory expected) {
        Inventory found = take();
        boolean lacksIds = !Set.copyOf(found.idFiles()).containsAll(expected.idFiles());
        if (found.checkpoint() < expected.checkpoint()
                || expected.hasNote() && !found.hasNote()
                || found.checkpoint() == expected.checkpoint() && lacksIds) {
            core.damage.report("Files of " + core.files.directory() + " are missing, or older than they were");
        }
        consumers.expect(expected.consumers());
        if (found.checkpoint() <= expected.checkpoint()) {
            finish();
        }
    }

    /** The log was replayed up to the store's checkpoint: a consumer that it has not deleted has to be there. */
    public void finish() {
        if (consumers.takeMissing()) {
            core.damage.report("The file of a consumer is missing in " + core.files.consumers());
        }
    }
}
