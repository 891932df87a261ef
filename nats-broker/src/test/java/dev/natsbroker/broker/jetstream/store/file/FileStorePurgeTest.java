package dev.natsbroker.broker.jetstream.store.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.runtime.Seeds;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A purge in steps, with a crash or a checkpoint in between. */
class FileStorePurgeTest {
    private static void append(FileStreamStore store, String subject) {
        NewMessage message = new NewMessage();
        message.sequence = store.lastSequence() + 1;
        message.timeNanos = message.sequence;
        message.subject(subject.getBytes(UTF_8), 0, subject.length());
        store.append(message);
    }

    private static FileStreamStore filled(FileStoreRig rig) {
        FileStreamStore store = rig.create();
        for (int i = 0; i < 100; i++) {
            append(store, "a." + i % 30);
            append(store, "b");
        }
        return store;
    }

    private static List<Long> sequences(FileStreamStore store) {
        TreeSet<Long> found = new TreeSet<>();
        for (long at = store.nextMatching(SubjectFilter.ALL, 1);
                at > 0;
                at = store.nextMatching(SubjectFilter.ALL, at + 1)) {
            found.add(at);
        }
        return List.copyOf(found);
    }

    @ParameterizedTest
    @ValueSource(strings = {">", "b", "a.*"})
    void shouldNotBringBackWhatWasPurgedBehindACheckpoint(String filter) {
        // given
        FileStoreRig rig = new FileStoreRig(1);
        FileStreamStore store = filled(rig);
        Purge purge = store.beginPurge(filter.getBytes(UTF_8), Long.MAX_VALUE / 2, 0);
        assertThat(purge.step(10)).isZero();
        rig.checkpoint(store);

        // when
        append(store, "b");
        IncrementalTask.finish(purge);
        List<Long> left = sequences(store);

        // then
        assertThat(sequences(rig.crashAndOpen())).isEqualTo(left).isNotEmpty();
    }

    @Test
    void shouldCompleteAPurgeThatACrashHasCutShort() {
        FileStoreRig rig = new FileStoreRig(1);
        FileStreamStore store = filled(rig);
        Purge purge = store.beginPurge("b".getBytes(UTF_8), 201, 0);
        assertThat(purge.step(10)).isZero();
        append(store, "b");

        FileStreamStore opened = rig.crashAndOpen();

        assertThat(opened.countOf("b".getBytes(UTF_8), 0, 1)).isEqualTo(1);
        assertThat(opened.messages()).isEqualTo(101);
    }

    @Test
    void shouldRecoverWhateverHappensMeanwhile() {
        long seed = Seeds.chosen();
        System.out.println("FileStorePurgeTest seed " + seed);
        Random random = new Random(seed);
        for (int round = 0; round < 300; round++) {
            FileStoreRig rig = new FileStoreRig(round);
            FileStreamStore store = filled(rig);
            String filter = List.of(">", "b", "a.*", "a.1").get(random.nextInt(4));
            Purge purge = store.beginPurge(filter.getBytes(UTF_8), random.nextLong(1, 220), random.nextInt(90));
            while (purge.step(1 + random.nextInt(20)) == 0) {
                switch (random.nextInt(6)) {
                    case 0 -> append(store, "b");
                    case 1 -> append(store, "a." + random.nextInt(50));
                    case 2 -> store.remove(random.nextLong(store.lastSequence()) + 1, false);
                    case 3 -> store.purge("a.2".getBytes(UTF_8), random.nextLong(store.lastSequence()), 0);
                    case 4 -> rig.checkpoint(store);
                    default -> {}
                }
            }
            List<Long> left = sequences(store);

            FileStreamStore opened = rig.crashAndOpen();

            assertThat(sequences(opened)).as("round %d", round).isEqualTo(left);
            assertThat(opened.bytes()).isEqualTo(store.bytes());
            assertThat(opened.firstSequence()).isEqualTo(store.firstSequence());
            assertThat(opened.subjectCount()).isEqualTo(store.subjectCount());
        }
    }
}
