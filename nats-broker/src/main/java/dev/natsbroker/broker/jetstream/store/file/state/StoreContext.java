package dev.natsbroker.broker.jetstream.store.file.state;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.model.MqttAssets;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFile;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/**
 * What all parts of one stream's store share.
 *
 * @param log the journal of the stream's lane, or the Raft log of its group
 * @param background runs slow work that nothing waits for
 * @param asset the stream's id in the log and in the headers of its files
 * @param missing what a replica has to fetch from the others
 */
public record StoreContext(
        Disk disk,
        CommandLog log,
        Executor background,
        StreamFiles files,
        long asset,
        StoreHealth health,
        ReadErrors readErrors,
        StoreProgress progress,
        JournalEntries entries,
        DamageLog damage,
        MissingData missing) {

    /** The context of an undamaged store with this description. */
    public static StoreContext of(
            Disk disk, CommandLog log, Executor background, StreamFiles files, StreamFile stream) {
        StoreProgress progress = new StoreProgress(stream.position());
        MissingData missing = new MissingData();
        StoreHealth health = new StoreHealth(log, files.directory());
        // A device cannot purge its damaged session, and could never connect again. It is told that it has none.
        boolean keepsLostSubjects = !stream.name().equals(MqttAssets.SESSIONS);
        return new StoreContext(
                disk,
                log,
                background,
                files,
                stream.asset(),
                health,
                new ReadErrors(health, progress, log.hasReplicas()),
                progress,
                new JournalEntries(log, stream.asset(), progress),
                new DamageLog(log.hasReplicas() ? missing : null, keepsLostSubjects),
                missing);
    }

    /** Whether other servers store the same stream, so that damage can be repaired. */
    public boolean hasReplicas() {
        return log.hasReplicas();
    }

    /** Whether a segment with this asset id belongs to the stream. An imported store keeps the segments of earlier ones. */
    public boolean owns(long id) {
        return id == asset || id < asset && (hasReplicas() || disk.exists(files.imported()));
    }

    /** Whether a failed read proves that data is damaged or gone. If all of the directory is gone, it may only be unmounted. */
    public boolean isDamage(IOException failure) {
        return failure instanceof DamagedFileException
                || (failure instanceof NoSuchFileException && disk.isDirectory(files.messages()));
    }

    /** Returns only if a failed read {@linkplain #isDamage proves damage}; otherwise see {@link ReadErrors#failed}. */
    public void requireDamage(Path path, IOException failure) {
        if (!isDamage(failure)) {
            throw readErrors.failed(path, failure);
        }
    }
}
