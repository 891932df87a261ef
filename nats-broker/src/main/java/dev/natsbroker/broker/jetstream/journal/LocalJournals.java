package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.IntFunction;

/**
 * The journals of a store on this server's disk, one for each lane.
 *
 * @param disk the file layer
 * @param directory the directory of the journals, {@code <store>/journal}
 * @param options the sizes of the journals
 * @param sync runs the blocking disk I/O of the lane with a number
 * @param reserve released when the disk is full
 * @param budget the space and memory of all of them
 */
public record LocalJournals(
        Disk disk,
        Path directory,
        JournalOptions options,
        IntFunction<SyncExecutor> sync,
        SpaceReserve reserve,
        JournalBudget budget)
        implements LogSource {

    private static final SecureRandom SALTS = new SecureRandom();

    @Override
    public LogRecovery recovery() {
        return new JournalRecovery(disk, directory);
    }

    @Override
    public LogRecovery recovery(int lane) {
        return new JournalRecovery(disk, directory, directoryOf(lane)::equals);
    }

    private Path directoryOf(int lane) {
        return directory.resolve("lane-" + lane);
    }

    @Override
    public SharedLog open(int lane, long startPosition, JournalExecutor owner, LogListener listener)
            throws IOException {
        JournalSetup setup = new JournalSetup(
                options, owner, sync.apply(lane), listener, reserve, SALTS::nextLong, budget.shareOf(lane));
        return Journal.open(disk, directoryOf(lane), startPosition, setup);
    }
}
