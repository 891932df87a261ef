package dev.natsbroker.broker.jetstream.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Search;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of a journal keep nothing of the entries that precede an erasure, and lose none of the others. */
class JournalErasureTest {

    private static final int SECRET_NUMBER = 5;
    private static final String SECRET =
            String.valueOf((char) (SECRET_NUMBER * 31)).repeat(100);

    /** The secret is far into its file, where it outlasts the beginning of the next use. */
    private static JournalRig withSecret(long seed, int laterEntries) throws IOException {
        JournalRig rig = new JournalRig(seed);
        while (rig.next <= SECRET_NUMBER + laterEntries) {
            rig.appendDurably(1, 600);
        }
        return rig;
    }

    private static void erase(JournalRig rig) {
        rig.journal.eraseEntries();
        rig.lane.fireTimers();
    }

    private static List<Path> holders(JournalRig rig) {
        return Search.filesWith(SECRET, rig.disk);
    }

    /** The secret is in the file that is written, in a spare, or behind the end of a reused file. */
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 9})
    void shouldDeleteEveryFileThatHasHeldAnErasedEntry(int laterEntries) throws IOException {
        JournalRig rig = withSecret(1, laterEntries);
        assertThat(holders(rig)).isNotEmpty();

        erase(rig);
        rig.appendDurably(1, 600);

        assertThat(holders(rig)).isEmpty();
        rig.crashAndRecover();
        assertThat(rig.numbers(1))
                .isEqualTo(LongStream.range(0, rig.next).boxed().toList());
        assertThat(rig.report.damages()).isEmpty();
    }

    @Test
    void shouldLeaveNothingWhenItIsClosedFirst() throws IOException {
        JournalRig rig = withSecret(1, 3);

        rig.journal.eraseEntries();
        rig.journal.close(() -> {});
        rig.settle();

        assertThat(holders(rig)).isEmpty();
    }

    @Test
    void shouldShareOneCleanUpAndThenReuseFilesAgain() throws IOException {
        JournalRig rig = withSecret(1, 0);
        erase(rig);
        rig.settle();
        rig.appendDurably(1, 8);
        List<Path> files = rig.files(".journal");

        for (int i = 0; i < 3; i++) {
            rig.journal.eraseEntries();
            rig.appendDurably(1, 8);
        }
        assertThat(rig.files(".journal")).isEqualTo(files);
        rig.lane.fireTimers();
        rig.settle();

        assertThat(rig.files(".journal")).isEmpty();
        for (int i = 0; i < 10; i++) {
            rig.appendDurably(1, 600);
        }
        assertThat(rig.files(".spare")).isNotEmpty();
    }

    @Test
    void shouldEraseOnAFullDisk() throws IOException {
        JournalRig rig = withSecret(1, 0);
        rig.disk.capacity(rig.disk.usedBytes());

        erase(rig);
        long position = rig.appendDurably(1, 600);
        for (int retry = 0; retry < 3; retry++) {
            rig.lane.fireTimers();
            rig.settle();
        }

        assertThat(holders(rig)).isEmpty();
        assertThat(rig.journal.durablePosition()).isEqualTo(position);
    }

    @Sweep(40)
    void shouldFinishAtTheNextStartWheneverItIsInterrupted(long seed) throws IOException {
        JournalRig rig = withSecret(seed, 3);
        long acknowledged = rig.next;
        boolean isPowerCut = seed % 2 == 0;
        rig.disk.takeImageAfter((int) seed / 2, isPowerCut);

        erase(rig);
        rig.settle();
        rig.disk = rig.disk.image(isPowerCut);
        rig.start();

        assertThat(holders(rig)).isEmpty();
        assertThat(rig.numbers(1)).hasSize((int) acknowledged);
        assertThat(rig.report.damages()).isEmpty();
    }
}
