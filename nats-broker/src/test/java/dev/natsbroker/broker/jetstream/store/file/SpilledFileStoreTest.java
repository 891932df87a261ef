package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.StreamStoreContract;
import org.junit.jupiter.api.Tag;

/** The contract with the subjects on disk. Between closing and opening, a loss of power follows a checkpoint every other time. */
@Tag("full")
class SpilledFileStoreTest extends StreamStoreContract {
    private FileStoreRig rig = new FileStoreRig(1);
    private int reopened;

    @Override
    protected StreamStore newStore() {
        rig = new FileStoreRig(1).with(IndexSizes.TINY);
        return rig.create();
    }

    @Override
    protected long expectedSize(int subjectLength, int headersLength, int payloadLength) {
        return subjectLength + payloadLength + 30 + (headersLength == 0 ? 0 : headersLength + 4);
    }

    @Override
    protected StreamStore reopen(StreamStore open) {
        if (reopened++ % 2 == 0) {
            rig.checkpoint((FileStreamStore) open);
        }
        return rig.crashAndOpen();
    }
}
