package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.jetstream.replica.ImportedFolders;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.store.file.StoredPrefix;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The copies that streams have left behind on this server when they stepped down. A replica that has missed a step-down starts from one of
 * them, and fetches only the rest. The old group may drop its copy before the new one looks for it, so one that is still needed is preserved
 * in the directory {@code former}.
 *
 * <p>This only saves traffic: after any failure the replica starts empty. Thread-safe; blocks on disk I/O, except for {@link #review}.
 */
public final class FormerCopies {

    private static final Duration REVIEW_INTERVAL = Duration.ofSeconds(5);

    /** A checkpoint of the old group may remove a file while it is being linked. */
    private static final int ATTEMPTS = 3;

    private final ReplicaContext context;
    private final Disk disk;
    private final Path groups;
    private final Path preserved;
    private final Predicate<Long> isNeeded;
    private volatile boolean mayHaveAny;

    /** Removed at the next review, when the store that has started from them is part of a checkpoint. */
    private Set<Long> needless = Set.of();

    private CompletableFuture<?> reviewing = CompletableFuture.completedFuture(null);
    private long reviewedAt;

    /**
     * @param groups holds the directories of the groups
     * @param isNeeded whether a replica on this server may yet start from the copy with a number
     */
    public FormerCopies(ReplicaContext context, Path groups, Predicate<Long> isNeeded) {
        this.context = context;
        this.disk = context.disk();
        this.groups = groups;
        this.preserved = groups.resolve("former");
        this.isNeeded = isNeeded;
        this.mayHaveAny = disk.exists(preserved);
        this.reviewedAt = context.clusterClock().nanoTime();
    }

    /** Preserves those of these stores of a group that are still needed; called before their directories in {@code data} are removed. */
    public void preserve(Path data, Collection<Long> numbers) {
        for (long number : numbers) {
            Path folder = data.resolve(Long.toString(number));
            Path kept = preserved.resolve(Long.toString(number));
            try {
                StoredPrefix prefix = isNeeded.test(number) ? StoredPrefix.find(disk, folder, number) : null;
                if (prefix != null && !disk.exists(kept)) {
                    Folders.make(disk, preserved);
                    write(prefix, data, kept, number);
                    mayHaveAny = true;
                }
            } catch (IOException e) {
                context.log()
                        .info("JetStream: cannot preserve " + folder + ", so its messages are fetched again: " + e);
            }
        }
    }

    /**
     * Fills the directory of a new store from the best of its former copies, if there is any.
     *
     * @param last the last sequence of the new store
     */
    void startFrom(List<Long> formerCopies, Path data, long number, long last) {
        Path folder = data.resolve(Long.toString(number));
        for (int attempt = 1; attempt <= ATTEMPTS && !formerCopies.isEmpty() && !disk.exists(folder); attempt++) {
            try {
                StoredPrefix best = bestOf(formerCopies, last);
                if (best == null) {
                    return;
                }
                write(best, data, folder, number);
            } catch (IOException e) {
                context.log().info("JetStream: cannot start " + folder + " from a former copy of its stream: " + e);
            }
        }
    }

    /** A copy is ahead if the step-down has failed, and the stream has continued in it. */
    private @Nullable StoredPrefix bestOf(List<Long> formerCopies, long last) throws IOException {
        List<StoredPrefix> found = new ArrayList<>();
        for (Path place : places()) {
            for (long number : formerCopies) {
                StoredPrefix prefix = StoredPrefix.find(disk, place.resolve(Long.toString(number)), number);
                if (prefix != null && prefix.lastSequence() <= last) {
                    found.add(prefix);
                }
            }
        }
        return found.stream()
                .max(Comparator.comparingLong(StoredPrefix::knownSequences))
                .orElse(null);
    }

    /** In the order in which a copy passes through them, so that a search does not miss it. */
    private List<Path> places() throws IOException {
        List<Path> places = new ArrayList<>();
        for (long group : numbersIn(groups)) {
            ImportedFolders folders = ImportedFolders.of(disk, groups.resolve(Long.toString(group)));
            places.add(folders.data());
            places.add(folders.waiting());
        }
        places.add(preserved);
        return places;
    }

    /** Writes in a group's {@code data}, where the next load removes what a crash has left. */
    private void write(StoredPrefix prefix, Path data, Path folder, long number) throws IOException {
        Path unfinished = data.resolve(number + ".tmp");
        try {
            prefix.write(unfinished, number, context.background());
            disk.move(unfinished, folder);
            disk.syncDirectory(Objects.requireNonNull(folder.getParent()));
        } finally {
            disk.discard(unfinished);
        }
    }

    private List<Long> numbersIn(Path directory) throws IOException {
        return disk.list(directory).stream()
                .map(path -> String.valueOf(path.getFileName()))
                .filter(name -> name.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .toList();
    }

    /** Removes the preserved copies that are not needed any more. Called about once a second, on {@code owner}; failures are retried then. */
    public void review(Executor owner) {
        if (mayHaveAny && reviewing.isDone() && context.clusterClock().hasPassed(REVIEW_INTERVAL, reviewedAt)) {
            reviewedAt = context.clusterClock().nanoTime();
            mayHaveAny = false;
            reviewing = context.read(owner, this::removeNeedless).handle((areLeft, failure) -> {
                if (failure != null || areLeft) {
                    mayHaveAny = true;
                }
                return true;
            });
        }
    }

    /** Returns whether it has found any copy. */
    private boolean removeNeedless() throws IOException {
        List<Long> numbers = numbersIn(preserved);
        Set<Long> before = needless;
        needless = numbers.stream().filter(isNeeded.negate()).collect(Collectors.toSet());
        for (long number : numbers) {
            if (needless.contains(number) && before.contains(number)) {
                disk.discard(preserved.resolve(Long.toString(number)));
                disk.syncDirectory(preserved);
            }
        }
        return !numbers.isEmpty();
    }
}
