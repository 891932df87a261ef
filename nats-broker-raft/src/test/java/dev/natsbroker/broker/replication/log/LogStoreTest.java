package dev.natsbroker.broker.replication.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.Search;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.replication.CompactedException;
import dev.natsbroker.broker.replication.EntryData;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LogStoreTest {
    private static final Path PATH = Path.of("/store/group");

    SimulatedDisk disk = new SimulatedDisk(1);

    /** The disk that the log is given. */
    Disk over(SimulatedDisk simulated) {
        return simulated;
    }

    EntryData entryData(Disk given, Path directory) {
        return EntryData.NONE;
    }

    /** The data of an entry, of about this length. */
    byte[] data(long term, long index, int length) {
        byte[] data = new byte[length];
        new Random(term << 32 | index).nextBytes(data);
        return data;
    }

    private LogDirectory directory() {
        Disk given = over(disk);
        return new LogDirectory(given, PATH, "owner", 4000, entryData(given, PATH));
    }

    LogStore create() throws IOException {
        directory().create("one");
        return open();
    }

    LogStore open() throws IOException {
        return directory().open(Long.MAX_VALUE);
    }

    private Entry entry(long term, long index) {
        byte[] data = data(term, index, 500 + new Random(term << 32 | index).nextInt(1500));
        return new Entry(term, index, index % 7 == 0 ? Entry.MEMBERS : 0, ByteBuffer.wrap(data));
    }

    void append(LogStore store, long term, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            store.append(entry(term, store.logIndex().last().index() + 1));
        }
        while (store.durable() < store.logIndex().last().index()) {
            store.sync();
        }
    }

    @Sweep(value = 60, first = 0)
    void shouldKeepWhatWasSyncedWheneverThePowerIsCut(long seed) throws IOException {
        disk = new SimulatedDisk(seed);
        Random random = new Random(seed);
        LogStore store = create();
        for (int life = 0; life < 4; life++) {
            store = liveUntilCrash(store, random);
        }
    }

    @Test
    void shouldKeepEntriesThatWereSyncedButNotYetMarked() throws IOException {
        LogStore store = create();
        append(store, 1, 2);
        Entry last = entry(1, store.durable() + 1);
        store.append(last);

        store.syncEntries();
        disk = disk.image(true);

        assertThat(store.durable()).isEqualTo(last.index());
        assertThat(open().logIndex().last()).isEqualTo(last.mark());
    }

    @Test
    void shouldKeepItsGenerationAndThoseOfTheLatestMembersOverALossOfPower() throws IOException {
        LogStore store = create();
        for (int member = 1; member <= 40; member++) {
            assertThat(store.generations().heard("member" + member, member)).isTrue();
        }
        assertThat(store.generations().heard("member40", 39)).isFalse();
        disk.capacity(disk.usedBytes());

        store.advanceGeneration();
        disk = disk.image(true);

        Generations generations = open().generations();
        assertThat(generations.own()).isEqualTo(1);
        assertThat(generations.of("member40")).isEqualTo(40);
        assertThat(generations.of("member11")).isEqualTo(11);
        assertThat(generations.of("member10")).isZero();
    }

    @Test
    void shouldShowNoGenerationThatALossOfPowerTakesBack() throws IOException {
        for (int seed = 0; seed < 20; seed++) {
            disk = new SimulatedDisk(seed);
            LogStore killed = create();
            disk.takeImageAfter(seed % 4, false);
            while (!disk.isImageTaken()) {
                killed.advanceGeneration();
            }
            disk = disk.image(false);
            long shown = open().generations().own();

            disk = disk.image(true);

            assertThat(open().generations().own()).as("seed " + seed).isEqualTo(shown);
        }
    }

    private LogStore liveUntilCrash(LogStore store, Random random) throws IOException {
        disk.takeImageAfter(random.nextInt(80), random.nextInt(4) > 0);
        LogIndex before;
        Vote voted;
        do {
            before = store.logIndex();
            voted = store.vote();
            change(store, random);
        } while (!disk.isImageTaken());
        disk = disk.image(true);
        disk.offerUncached(random.nextBoolean());
        LogStore recovered = open();
        assertThat(recovered.vote()).isIn(voted, store.vote());
        assertBetween(before, store.logIndex(), recovered);
        return recovered;
    }

    private void change(LogStore store, Random random) throws IOException {
        LogIndex log = store.logIndex();
        long any = random.nextLong(log.base().index(), log.last().index() + 1);
        long term = Math.max(log.last().term(), store.vote().term());
        switch (random.nextInt(14)) {
            case 0, 1 -> store.vote(new Vote(term + 1, "somebody"));
            case 2, 3 -> store.truncate(any + 1);
            case 4 -> store.forget(any, 2000);
            case 5 -> store.restartAfter(new LogBase(new LogPosition(term + 1, any + 3), null));
            case 6 -> store.settle(true);
            case 7, 8 -> store.erase(any);
            default -> append(store, term, 1 + random.nextInt(5));
        }
    }

    private void assertBetween(LogIndex before, LogIndex after, LogStore recovered) throws IOException {
        LogIndex found = recovered.logIndex();
        LogIndex ofBase = found.base().equals(after.base()) && !found.base().equals(before.base()) ? after : before;
        // An erasure moves the base in two steps.
        assertThat(found.base().index())
                .isBetween(before.base().index(), after.base().index());
        assertThat(found.base()).isEqualTo(ofBase.baseAt(found.base().index()));
        for (long index = found.base().index() + 1; index <= found.last().index(); index++) {
            LogPosition mark = found.markAt(index);
            assertThat(ofBase.contains(mark) || after.contains(mark)).isTrue();
            assertThat(recovered.read(index, index, 1)).containsExactly(entry(mark.term(), index));
        }
        long keptAfter = after.last().index() - (before.contains(after.base().mark()) ? 0 : 1);
        assertThat(found.last().index())
                .isGreaterThanOrEqualTo(Math.min(before.last().index(), keptAfter));
    }

    @Test
    void shouldNoticeAnyFileThatIsMissingCutOrChanged() throws IOException {
        LogStore store = create();
        append(store, 1, 12);
        store.advanceGeneration();
        SimulatedDisk sound = disk;

        for (Path path : sound.files(any -> true)) {
            disk = sound.copy();
            disk.delete(path);
            if (path.endsWith("generations")) {
                assertThat(open().generations().own()).isZero(); // which the other members notice
            } else {
                assertDamaged(path);
            }
            disk = sound.copy();
            disk.open(path).truncate(10);
            assertDamaged(path);
            disk = sound.copy();
            disk.flipBit(path, 11, 0);
            assertDamaged(path);
        }
    }

    private void assertDamaged(Path path) {
        assertThatThrownBy(this::open, path.toString()).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldNotBelieveTheLogOfAnotherServer() throws IOException {
        create().close();

        assertThatThrownBy(() -> new LogDirectory(disk, PATH, "other", 4000).open(Long.MAX_VALUE))
                .hasMessageEndingWith("belongs to owner, not to other");
    }

    @Test
    void shouldNeverTakeAVoteBack() throws IOException {
        LogStore store = create();

        store.vote(new Vote(2, "a"));
        store.vote(new Vote(2, ""));
        store.vote(new Vote(1, "b"));

        assertThat(open().vote()).isEqualTo(new Vote(2, "a"));
    }

    @Test
    void shouldNotBelieveThePageCacheAfterAFailedSync() throws IOException {
        LogStore store = create();
        append(store, 1, 1);

        disk.failForce(1);
        assertThatThrownBy(() -> append(store, 1, 1)).isInstanceOf(IOException.class);
        assertThatThrownBy(store::sync).isInstanceOf(IOException.class);

        assertThat(directory().open(store.durable()).durable()).isZero();
    }

    @Test
    void shouldLeaveNothingOfErasedEntriesInItsFilesOrSpares() throws IOException {
        for (int last = 20; last <= 40; last++) {
            disk = new SimulatedDisk(last);
            LogStore store = create();
            append(store, 1, 20);
            store.forget(19, 0);
            append(store, 1, 21); // into recycled files

            assertThat(store.erase(last)).isTrue();
            append(store, 1, 1);

            for (long index = 1; index <= 41; index++) {
                if (index > last) {
                    assertThat(store.read(index, index, 1)).containsExactly(entry(1, index));
                } else if (index % 7 != 0) {
                    assertThat(filesWith(index)).as("%d up to %d", index, last).isEmpty();
                }
            }
            assertThat(open().read(last + 1, 41, 1)).containsExactly(entry(1, last + 1));
        }
    }

    @Test
    void shouldEraseWhatIsLeftBehindTheEndOfARecycledFile() throws IOException {
        LogStore store = create();
        byte[] large = (".".repeat(20_000) + "secret").getBytes(StandardCharsets.US_ASCII);
        store.append(new Entry(1, 0, 0, ByteBuffer.wrap(large)));
        append(store, 1, 1);
        store.forget(0, 0);
        append(store, 1, 8);
        assertThat(Search.filesWith("secret", disk)).singleElement().asString().endsWith(".log");

        store.erase(0);

        assertThat(Search.filesWith("secret", disk)).isEmpty();
        assertThat(open().durable()).isEqualTo(9);
    }

    private List<Path> filesWith(long index) {
        byte[] data = entry(1, index).data().array();
        return Search.filesWith(
                new String(data, data.length - 16, 16, StandardCharsets.ISO_8859_1),
                over(disk),
                disk.files(any -> true));
    }

    @Test
    void shouldGoOnIfThereIsNoSpaceToErase() throws IOException {
        LogStore store = create();
        store.append(entry(1, 0));
        store.append(entry(1, 1));
        store.append(new Entry(1, 2, 0, ByteBuffer.allocate(200_000)));
        append(store, 1, 0);
        disk.capacity(disk.usedBytes());

        assertThat(store.erase(1)).isFalse();
        disk.capacity(Long.MAX_VALUE);
        append(store, 1, 1);

        assertThat(store.erase(1)).isTrue();
        assertThat(filesWith(1)).isEmpty();
        assertThat(open().durable()).isEqualTo(3);
    }

    @Test
    void shouldKeepATailAndTheMembersWhenItForgets() throws IOException {
        LogStore store = create();
        append(store, 1, 60);

        store.forget(50, 10_000);

        LogBase base = open().logIndex().base();
        assertThat(base.index()).isBetween(20L, 45L);
        assertThat(base.members()).isEqualTo(entry(1, base.index() / 7 * 7));
        assertThatThrownBy(() -> open().read(base.index(), 59, 1)).isInstanceOf(CompactedException.class);
    }
}
