package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset.CheckpointWork;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.NewFile;
import dev.natsbroker.broker.jetstream.store.file.lsm.MapSnapshot;
import dev.natsbroker.broker.jetstream.store.file.metadata.Consumers;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamDescription;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamExtras;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageTotals;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentCapture;
import dev.natsbroker.broker.jetstream.store.file.state.DamageLog;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreFailedException;
import dev.natsbroker.broker.jetstream.store.file.state.StoreHealth;
import dev.natsbroker.broker.jetstream.store.file.state.StoreProgress;
import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectCatalog;
import java.io.IOException;
import java.util.Objects;
import java.util.stream.Stream;

/** Captures what a checkpoint has to write from all parts of a store. Owned by the stream's lane. */
record CheckpointCapture(
        StoreContext context,
        StoreHealth health,
        MessageTotals totals,
        StoreProgress progress,
        DamageLog damage,
        MissingData missing,
        SegmentCapture segmentCapture,
        SubjectCatalog subjects,
        StreamDescription description,
        Consumers consumers,
        StreamExtras extras) {

    /** Captures a checkpoint. If the store has failed, writing it fails, and so does the journal, which must keep the entries. */
    CheckpointWork begin(long position) {
        StoreCheckpoint work = new StoreCheckpoint(context, health);
        if (!health.isDeleted()) {
            try {
                health.ensureAlive();
                work.streamFiles = description.capture();
                capture(work, position);
                progress.markClean();
            } catch (StoreFailedException e) {
                work.failed = e;
            }
        }
        return new CheckpointWork() {
            @Override
            public void write() throws IOException {
                work.write();
            }

            @Override
            public void done() {
                if (!health.isDeleted()) {
                    segmentCapture.done(work.segments);
                }
            }

            @Override
            public void abandoned() {
                giveBack(work);
            }
        };
    }

    private void capture(StoreCheckpoint work, long position) {
        try {
            segmentCapture.begin(work.segments, position);
        } catch (DiskFullException e) {
            work.full = e;
            return;
        } catch (IOException e) {
            throw health.failWith(e);
        }
        segmentCapture.capture(work.segments);
        work.consumers = consumers.capture(position);
        captureIndexes(work, position);
        work.noteFile = extras.captureNote();
        if (damage.isDirty()) {
            work.lostFile = new NewFile(context.files().lost(), damage.capture(context.asset()));
        }
        work.obsolete.addAll(segmentCapture.takeObsolete());
        CheckpointFile manifest = new CheckpointFile(
                progress.checkpointNumber(),
                position,
                totals.last(),
                totals.lastTime(),
                consumers.nextId(),
                segmentCapture.entries(work.segments),
                missing.encode());
        work.checkpointFile =
                new NewFile(context.files().checkpoint(), manifest.encode(context.asset(), work.consumers.hasPacks()));
    }

    private void captureIndexes(StoreCheckpoint work, long position) {
        long number = progress.checkpointNumber();
        work.ids = extras.ids().capture(number, totals.messages(), work.obsolete);
        for (MapSnapshot index : Stream.of(subjects.snapshot(segmentCapture::summaries), work.ids.index())
                .filter(Objects::nonNull)
                .toList()) {
            work.indexes.add(() -> index.write(context.asset(), number, position));
        }
        subjects.supersede(number, work.obsolete);
    }

    /** The checkpoint was not written: the next one has to capture the same changes. */
    private void giveBack(StoreCheckpoint work) {
        segmentCapture.abandoned(work.segments);
        segmentCapture.forget(work.obsolete);
        extras.ids().giveBack(work.ids);
        if (work.noteFile != null) {
            extras.giveBackNote();
        }
        if (work.lostFile != null) {
            damage.giveBack();
        }
        description.giveBack(work.streamFiles);
        consumers.giveBack(work.consumers);
        progress.markDirty();
    }
}
