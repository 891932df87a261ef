package dev.natsbroker.broker.jetstream.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.journal.JournaledAsset.CheckpointWork;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.state.JournalEntries;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class FileStoreGroupTest {
    private static NewMessage message(long sequence) {
        byte[] subject = ("orders." + sequence % 3).getBytes(StandardCharsets.UTF_8);
        NewMessage message = new NewMessage();
        message.sequence = sequence;
        message.timeNanos = sequence * 1_000;
        message.subject(subject, 0, subject.length);
        message.payload(subject, 0, subject.length);
        return message;
    }

    /** Two messages, then a group that adds three and removes two. */
    private static FileStoreRig rigWithGroup() {
        FileStoreRig rig = new FileStoreRig(1);
        FileStreamStore store = rig.create();
        store.append(message(1));
        store.append(message(2));
        store.beginGroup();
        store.append(message(3));
        store.remove(1, false);
        store.append(message(4));
        store.append(message(5));
        store.purge("orders.2".getBytes(StandardCharsets.UTF_8), 3, 0);
        store.endGroup();
        return rig;
    }

    @Test
    void shouldShowWholeGroupOrNothingOfItBehindCrash() {
        int entries = rigWithGroup().log.entries.size();
        for (int kept = 1; kept <= entries; kept++) {
            FileStoreRig rig = rigWithGroup();
            rig.log.forgetBehind(rig.log.entries.get(kept - 1).position());

            FileStreamStore store = rig.crashAndOpen();

            long expectedLast = kept == entries ? 5 : Math.min(kept, 2);
            assertThat(store.lastSequence()).as("with %d entries", kept).isEqualTo(expectedLast);
            assertThat(store.messages()).isEqualTo(kept == entries ? 3 : expectedLast);
            rig.checkpoint(store); // as each recovery does
            store.append(message(expectedLast + 1));
            assertThat(rig.crashAndOpen().lastSequence()).isEqualTo(expectedLast + 1);
        }
    }

    @Test
    void shouldGoOnBehindGroupWhoseEndWasLost() {
        FileStoreRig rig = rigWithGroup();
        FileStreamStore store = rig.open();
        rig.log.entries.removeIf(entry -> entry.type() == JournalEntries.GROUP_END
                || entry.type() == JournalEntries.PURGE
                || entry.type() == JournalEntries.APPEND && entry.bytes().length > 0 && sequenceOf(entry) == 5);
        store.append(message(6));
        store.append(message(7));

        FileStreamStore reopened = rig.crashAndOpen();

        assertThat(reopened.lastSequence()).isEqualTo(7);
    }

    /** What lies there may be of a block that found no space: nobody knows whether the rest of it was ever written. */
    @Test
    void shouldNotTakeGroupWithoutItsEndFromBehindTheLastBlock() {
        FileStoreRig rig = new FileStoreRig(1);
        FileStreamStore source = rig.create();
        source.append(message(1));
        source.beginGroup();
        source.append(message(2));
        source.append(message(3));
        source.endGroup();
        int entries = rig.log.entries.size();
        for (int kept = 0; kept <= entries; kept++) {
            FileStreamStore store = emptyStore();

            salvageFromBehind(store, rig.log.entries.subList(0, kept));

            long expectedLast = kept == entries ? 3 : Math.min(kept, 1);
            assertThat(store.lastSequence()).as("with %d entries", kept).isEqualTo(expectedLast);
        }
    }

    /** A batch that did not fit removes its messages again, which cannot be proven. */
    @Test
    void shouldNotTakeGroupThatRemovesSomethingFromBehindTheLastBlock() {
        FileStreamStore store = emptyStore();

        salvageFromBehind(store, rigWithGroup().log.entries);

        assertThat(store.lastSequence()).isEqualTo(2);
        assertThat(store.messages()).isEqualTo(2);
    }

    /** A start that is cut short leaves the journal as it was, while the checkpoints know what it has made of that. */
    @Test
    void shouldNotLookBehindTheLastBlockAgainAfterTheCheckpointOfAnotherStart() throws IOException {
        FileStoreRig source = new FileStoreRig(1);
        source.create().append(message(1));
        FileStoreRig rig = new FileStoreRig(1);
        CheckpointWork work = rig.create().asset().checkpoint(2L << 40);
        work.write();
        work.done();
        FileStreamStore store = rig.load();

        salvageFromBehind(store, source.log.entries);

        assertThat(store.lastSequence()).isZero();
    }

    private static void salvageFromBehind(FileStreamStore store, List<RecordingLog.Entry> entries) {
        for (RecordingLog.Entry entry : entries) {
            store.asset().salvage(entry.type(), entry.bytes(), 0, entry.bytes().length, entry.position(), false);
        }
        store.asset().endSalvage(0, 0);
    }

    @Test
    void shouldReplayTheNextJournalBehindTheBeginningOfAGroup() {
        List<RecordingLog.Entry> entries = List.copyOf(rigWithGroup().log.entries);
        FileStreamStore store = emptyStore();
        RecordingLog.Entry begin = entries.stream()
                .filter(entry -> entry.type() == JournalEntries.GROUP_BEGIN)
                .findFirst()
                .orElseThrow();

        store.asset().salvage(begin.type(), begin.bytes(), 0, 0, begin.position(), false);
        store.asset().endSalvage(0, 0);
        entries.subList(0, 2)
                .forEach(entry ->
                        store.asset().replay(entry.type(), entry.bytes(), 0, entry.bytes().length, entry.position()));

        assertThat(store.lastSequence()).isEqualTo(2);
    }

    private static FileStreamStore emptyStore() {
        FileStoreRig rig = new FileStoreRig(1);
        rig.create();
        return rig.load();
    }

    private static long sequenceOf(RecordingLog.Entry entry) {
        return RecordCodec.sequence(entry.bytes(), 0);
    }
}
