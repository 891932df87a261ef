package dev.natsbroker.broker.jetstream.engine.disk;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.journal.JournalLoss;
import dev.natsbroker.broker.jetstream.journal.LogRecovery;
import dev.natsbroker.broker.jetstream.journal.RecoveryReport;
import dev.natsbroker.broker.jetstream.store.file.StoreAsset;
import dev.natsbroker.broker.jetstream.store.file.StreamDirectories;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps the journal entries of streams that a start does not find or cannot read, since it resets the journal. They stay until a start finds
 * the stream, or the operator deletes their file. A stream is known by its asset id, so another one of the same name gets none of them.
 *
 * <p>Releases up to 0.6.0 ignore the files. If one of them has changed the stream meanwhile, the entries may mean other messages, and are not replayed.
 *
 * <p>Owned by the thread that starts the server.
 */
public final class KeptJournal {
    private static final String WAITING = ".entries";

    /** The suffix from the replay on: a later checkpoint of the stream is then that of an interrupted start, which may lack the consumers. */
    private static final String REPLAYED = ".replayed";

    /** The asset and its last position, so that a start that is repeated replaces its own file. */
    private static final Pattern NAME = Pattern.compile("((\\p{XDigit}{16})-\\p{XDigit}{16})\\.(entries|replayed)");

    private record Kept(Path path, String stem, long asset, KeptEntries.Summary summary) {
        boolean continues(StoreAsset stream) {
            return path.endsWith(stem + REPLAYED) || stream.highestPosition() <= summary.keptAt();
        }
    }

    private final Disk disk;
    private final Path directory;
    private final Supplier<LogRecovery> journal;
    private final ServerLog log;
    private final Map<Path, Kept> waiting = new TreeMap<>();
    private final List<Kept> replayed = new ArrayList<>();

    /** @param journal begins another reading of the journal */
    public KeptJournal(Disk disk, Path directory, Supplier<LogRecovery> journal, ServerLog log) {
        this.disk = disk;
        this.directory = directory;
        this.journal = journal;
        this.log = log;
    }

    /** The files in {@code directory} that wait for their streams. */
    public static List<Path> filesIn(Disk disk, Path directory) throws IOException {
        return disk.list(directory).stream()
                .filter(path -> NAME.matcher(String.valueOf(path.getFileName())).matches())
                .toList();
    }

    /** Finds what earlier starts have kept. */
    public void load() throws IOException {
        for (Path path : disk.list(directory)) {
            if (FileFrame.isTemporary(path)) {
                disk.delete(path);
            } else {
                load(path);
            }
        }
    }

    private void load(Path path) throws IOException {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        if (name.matches()) {
            long asset = Long.parseUnsignedLong(name.group(2), 16);
            waiting.put(path, new Kept(path, name.group(1), asset, new KeptEntries(disk, path).summarize()));
        }
    }

    /** Whether entries of the stream in a directory are lost, so that it needs what its segments have beyond its checkpoint. Only reads, on any thread. */
    public boolean isDamagedFor(Path stream) throws IOException {
        List<Long> damaged = waiting.values().stream()
                .filter(kept -> kept.summary.loss().isDamaged())
                .map(Kept::asset)
                .toList();
        return !damaged.isEmpty() && damaged.contains(StreamDirectories.assetOf(disk, stream));
    }

    /**
     * Replays the entries of the streams that are back; called before the replay of the journal.
     *
     * @return what their journal had lost, by asset
     */
    public Map<Long, JournalLoss> replay(Map<Long, StoreAsset> streams) throws IOException {
        List<Kept> back = new ArrayList<>(waiting.values());
        back.removeIf(kept -> !streams.containsKey(kept.asset));
        if (back.isEmpty()) {
            return Map.of();
        }
        RecoveryReport unapplied = journal.get().replay(any -> null);
        Map<Long, JournalLoss> losses = new HashMap<>();
        Collections.reverse(back); // of several files of a stream, only the newest can continue it
        for (Kept kept : back) {
            waiting.remove(kept.path);
            StoreAsset stream = Objects.requireNonNull(streams.get(kept.asset));
            Long inJournal = unapplied.skippedAssets().get(kept.asset);
            if (inJournal != null && kept.stem.equals(stemOf(kept.asset, inJournal))) {
                disk.delete(kept.path); // the start that wrote it ended before it reset the journal
            } else if (inJournal == null && !losses.containsKey(kept.asset) && kept.continues(stream)) {
                replay(kept, stream);
                losses.put(kept.asset, kept.summary.loss());
            } else {
                setAside(kept.path, "an earlier release has continued their stream without them");
            }
        }
        disk.syncDirectory(directory);
        return losses;
    }

    private void replay(Kept kept, StoreAsset stream) throws IOException {
        Path marked = directory.resolve(kept.stem + REPLAYED);
        if (!marked.equals(kept.path)) {
            disk.move(kept.path, marked);
        }
        new KeptEntries(disk, marked).replay(stream);
        replayed.add(new Kept(marked, kept.stem, kept.asset, kept.summary));
    }

    /** Durably copies the entries of the {@code missing} assets out of the journal. */
    public void keep(Set<Long> missing, long startPosition, JournalLoss loss) throws IOException {
        if (missing.isEmpty()) {
            return;
        }
        Folders.make(disk, Objects.requireNonNull(directory.getParent())); // a killed start may have left it unsynced
        Folders.make(disk, directory);
        Map<Long, KeptEntries.Recorder> recorders = new TreeMap<>();
        for (long asset : missing) {
            recorders.put(
                    asset,
                    new KeptEntries.Recorder(new KeptEntries(disk, temporary(asset)), asset, startPosition, loss));
        }
        try {
            journal.get().replay(recorders::get);
            for (KeptEntries.Recorder recorder : recorders.values()) {
                Path path = directory.resolve(stemOf(recorder.assetId(), recorder.finish()) + WAITING);
                disk.move(temporary(recorder.assetId()), path);
                load(path);
            }
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
        disk.syncDirectory(directory);
    }

    private Path temporary(long asset) {
        return directory.resolve(asset + ".tmp");
    }

    private static String stemOf(long asset, long lastPosition) {
        return "%016x-%016x".formatted(asset, lastPosition);
    }

    /** Deletes what was replayed, once the streams' own files have it, and reports what still waits. */
    public void finish() throws IOException {
        for (Kept kept : replayed) {
            if (kept.summary.isIntact()) {
                disk.delete(kept.path);
                log.info("JetStream: a missing stream is back, and has its last changes again" + contentOf(kept));
            } else {
                setAside(kept.path, "the file is damaged");
            }
        }
        if (disk.isDirectory(directory)) {
            disk.syncDirectory(directory);
        }
        waiting.values().forEach(this::report);
    }

    private void setAside(Path path, String reason) throws IOException {
        Path aside = path.resolveSibling(path.getFileName() + ".set-aside");
        disk.move(path, aside);
        log.error("JetStream: changes in " + aside + " cannot be replayed, because " + reason
                + ". The server does not read that file again: delete it when you no longer need it");
    }

    private void report(Kept kept) {
        log.warn("JetStream: a stream is missing or unreadable, and its last changes" + contentOf(kept)
                + " are kept in " + kept.path
                + ". Bring its directory back and restart the server, or delete that file to give them up");
        log.refused(Level.DEBUG, RefusalCause.NOT_LOADED.of("A stream is missing, and its last changes are kept"));
    }

    private static String contentOf(Kept kept) {
        return kept.summary.messages() == 0
                ? ""
                : " (" + kept.summary.messages() + " messages, the first on '" + kept.summary.subject() + "')";
    }
}
