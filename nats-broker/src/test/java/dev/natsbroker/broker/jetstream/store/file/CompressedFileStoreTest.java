package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.StreamStoreContract;

/** The contract, with this between closing and opening: checkpoints that compress the segments, loss of power. */
class CompressedFileStoreTest extends StreamStoreContract {
    private FileStoreRig rig = new FileStoreRig(1);

    @Override
    protected StreamStore newStore() {
        rig = new FileStoreRig(1).compressing();
        return rig.create();
    }

    @Override
    protected long expectedSize(int subjectLength, int headersLength, int payloadLength) {
        return subjectLength + payloadLength + 30 + (headersLength == 0 ? 0 : headersLength + 4);
    }

    @Override
    protected StreamStore reopen(StreamStore open) {
        FileStreamStore store = (FileStreamStore) open;
        store.asset().requestShrink();
        rig.checkpoint(store);
        rig.checkpoint(store);
        open.close();
        rig.disk = rig.disk.crash();
        return rig.open();
    }
}
