package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.blob.BlobFiles;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset.CheckpointWork;
import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;

/** The log's view of a {@link FileStreamStore}: its replay, and its part of each checkpoint. Owned by the stream's lane. */
public final class StoreAsset implements JournaledAsset {
    private final StoreContext context;
    private final FileMessages messages;
    private final FileMetadata metadata;
    private final StreamReplay replay;
    private final IdleShrinking shrinking;

    StoreAsset(
            StoreContext context,
            FileMessages messages,
            FileMetadata metadata,
            StreamReplay replay,
            IdleShrinking shrinking) {
        this.context = context;
        this.messages = messages;
        this.metadata = metadata;
        this.replay = replay;
        this.shrinking = shrinking;
    }

    @Override
    public long assetId() {
        return context.asset();
    }

    @Override
    public void secure() throws IOException {
        context.files().sync(context.disk());
    }

    @Override
    public void logAll() {
        if (!context.health().isDeleted() && !context.health().hasFailed()) {
            metadata.consumers().logAll();
        }
    }

    @Override
    public boolean isDirty() {
        return context.progress().isDirty() && !context.health().isDeleted();
    }

    @Override
    public boolean freesSpace() {
        return messages.capture().wouldFreeSpace();
    }

    @Override
    public long reclaimableBytes() {
        return isDirty() ? messages.capture().reclaimableBytes() : 0;
    }

    @Override
    public long excessBytes() {
        return context.health().hasFailed() ? 0 : shrinking.excessBytes();
    }

    @Override
    public void requestShrink() {
        messages.capture().requestShrink();
    }

    @Override
    public CheckpointWork checkpoint(long journalPosition) {
        return new StoreCheckpoint(context, messages, metadata, shrinking).capture(journalPosition);
    }

    @Override
    public void replayWith(BlobFiles blobs) {
        messages.links().replayWith(blobs);
    }

    @Override
    public void replay(byte type, byte[] bytes, int offset, int length, long entryPosition) {
        replay.take(type, bytes, offset, length, entryPosition);
    }

    @Override
    public boolean salvage(byte type, byte[] bytes, int offset, int length, long entryPosition, boolean isMissing) {
        return replay.salvage(type, bytes, offset, length, entryPosition, isMissing);
    }

    @Override
    public void endSalvage(long lost, long unknown) {
        replay.endSalvage(lost, unknown);
    }

    /**
     * Ends the replay after the last entry that could be read.
     *
     * @param lacksItsEnd whether the end of the journal is lost
     * @param unknownBytes how many damaged bytes of it may have belonged to any stream
     * @param isMirror whether the sequences are those of another stream
     */
    public void endReplay(boolean lacksItsEnd, long unknownBytes, boolean isMirror) {
        messages.capture().forget(replay.end(lacksItsEnd, unknownBytes, isMirror));
        if (messages.links().isReplaying()) {
            messages.writer().flushIfPossible();
            messages.links().replayWith(null);
        }
    }

    /** The highest position recorded in the files, including those of consumers. */
    public long highestPosition() {
        return replay.highestPosition();
    }
}
