package dev.natsbroker.broker.jetstream.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

/** The same entries in one journal, and in those of many lanes. */
class JournalBudgetTest {
    private static final int LANES = 16;
    private static final int FILE_BYTES = 1 << 20;
    private static final int ENTRY_BYTES = 4000;
    private static final int ENTRIES_OF_A_FILE = FILE_BYTES / 4096;
    private static final JournalOptions OPTIONS =
            new JournalOptions(FILE_BYTES, 64 << 10, 16 << 10, 8, 2, SyncPolicy.ALWAYS, Duration.ofSeconds(1));

    @Test
    void shouldNeedAtMostTwiceTheDiskOfOneLaneIfAllAreBusy() throws IOException {
        Store one = new Store(1).write(6, entry -> 0);

        Store many = new Store(LANES).write(6, entry -> entry % LANES);

        assertThat(many.peakBytes).isLessThanOrEqualTo(2 * one.peakBytes);
    }

    @Test
    void shouldTakeBackTheSpaceOfALaneThatIsNoLongerBusy() throws IOException {
        Store one = new Store(1).write(3, entry -> 0);

        Store many = new Store(LANES).write(12, entry -> entry / (ENTRIES_OF_A_FILE * 3 / 2));

        assertThat(many.peakBytes).isLessThanOrEqualTo(2 * one.peakBytes);
    }

    @Test
    void shouldGiveASingleBusyLaneNoMoreCheckpointsThanIfItWereAlone() throws IOException {
        Store one = new Store(1).write(4, entry -> 0);

        Store many = new Store(LANES).write(4, entry -> entry % 64 == 0 ? 1 + entry / 64 % (LANES - 1) : 0);

        assertThat(many.checkpoints[0]).isPositive().isLessThanOrEqualTo(one.checkpoints[0] + 1);
        assertThat(Arrays.copyOfRange(many.checkpoints, 1, LANES)).containsOnly(0);
    }

    @Test
    void shouldLetASingleLaneHaveAllThatMayWaitForASync() {
        JournalBudget budget = new JournalBudget(new SimulatedDisk(1), OPTIONS, LANES);
        JournalBudget.Share busy = budget.shareOf(0);
        JournalBudget.Share other = budget.shareOf(1);

        assertThat(busy.hasTooMuchUnforced(32 << 20)).isFalse();
        assertThat(other.hasTooMuchUnforced(2 << 20)).isFalse();
        assertThat(other.hasTooMuchUnforced(3 << 20)).isTrue();
    }

    private static final class Store {
        private final SimulatedDisk disk = new SimulatedDisk(1);
        private final SteppedSync sync = new SteppedSync();
        private final TestLane thread = new TestLane();
        private final List<Journal> journals = new ArrayList<>();
        private final List<TestAsset> assets = new ArrayList<>();
        final int[] checkpoints;
        long peakBytes;

        Store(int lanes) throws IOException {
            checkpoints = new int[lanes];
            disk.createDirectories(JournalRig.STORE);
            JournalBudget budget = new JournalBudget(disk, OPTIONS, lanes);
            SpaceReserve reserve = new SpaceReserve(disk, JournalRig.STORE.resolve("reserve"), 2048);
            reserve.restore();
            for (int lane = 0; lane < lanes; lane++) {
                JournalSetup setup = new JournalSetup(
                        OPTIONS, thread, sync, thread, reserve, new Random(lane)::nextLong, budget.shareOf(lane));
                journals.add(Journal.open(disk, JournalRig.JOURNALS.resolve("lane-" + lane), 1, setup));
                assets.add(new TestAsset(disk, JournalRig.STORE, lane));
                journals.get(lane).register(assets.get(lane));
            }
        }

        /** Writes as many entries as fill so many files, each to its lane. */
        Store write(int files, IntUnaryOperator laneOfEntry) {
            for (int entry = 0; entry < files * ENTRIES_OF_A_FILE; entry++) {
                int lane = laneOfEntry.applyAsInt(entry);
                long position = assets.get(lane).append(journals.get(lane), entry, ENTRY_BYTES);
                commit(journals.get(lane));
                assertThat(journals.get(lane).durablePosition()).isEqualTo(position);
            }
            return this;
        }

        private void commit(Journal journal) {
            List<Boolean> wereDirty = assets.stream().map(TestAsset::isDirty).toList();
            journal.commit();
            while (sync.run() | thread.run()) {
                peakBytes = Math.max(peakBytes, disk.usedBytes());
            }
            for (int lane = 0; lane < checkpoints.length; lane++) {
                checkpoints[lane] += wereDirty.get(lane) && !assets.get(lane).isDirty() ? 1 : 0;
            }
        }
    }
}
