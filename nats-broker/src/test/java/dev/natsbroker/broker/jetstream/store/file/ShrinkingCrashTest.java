package dev.natsbroker.broker.jetstream.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.PowerCutError;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;

/** The power fails while segments are sealed early, merged or replaced: no message is lost, and no deleted one returns. */
@Tag("full")
class ShrinkingCrashTest {

    private final Map<Long, String> model = new TreeMap<>();

    @Sweep(20)
    void shouldKeepExactlyTheLiveMessages(long seed) throws IOException {
        run(new FileStoreRig(seed), new Random(seed));
    }

    @Sweep(10)
    void shouldKeepThemInCompressedSegments(long seed) throws IOException {
        run(new FileStoreRig(seed).compressing(), new Random(seed));
    }

    private void run(FileStoreRig rig, Random random) throws IOException {
        FileStreamStore store = (random.nextBoolean() ? rig : rig.with(IndexSizes.TINY)).create();
        for (int round = 0; round < 30; round++) {
            change(store, random);
            store.asset().requestShrink();
            var work = store.asset().checkpoint(rig.log.position());
            change(store, random);
            work.write();
            work.done();
            assertModel(store);
            if (random.nextInt(3) == 0) {
                store = random.nextInt(3) == 0 ? withoutCheckpointFile(rig, store) : afterPowerCut(rig, store, random);
                assertModel(store);
            }
        }
    }

    private static FileStreamStore withoutCheckpointFile(FileStoreRig rig, FileStreamStore store) throws IOException {
        store.asset().requestShrink();
        rig.checkpoint(store);
        rig.disk = rig.disk.copy();
        rig.disk.delete(new StreamFiles(FileStoreRig.DIRECTORY).checkpoint());
        return rig.open();
    }

    private static FileStreamStore afterPowerCut(FileStoreRig rig, FileStreamStore store, Random random) {
        rig.disk.cutPowerAfter(random.nextInt(80));
        try {
            for (int i = 0; i < 3; i++) {
                store.asset().requestShrink();
                rig.checkpoint(store);
            }
        } catch (PowerCutError e) {
            // the point of it
        }
        return rig.crashAndOpen();
    }

    private void change(FileStreamStore store, Random random) {
        for (int left = random.nextBoolean() ? 0 : random.nextInt(60); left > 0; left--) {
            NewMessage message = new NewMessage();
            message.sequence = store.lastSequence() + 1;
            message.timeNanos = message.sequence;
            String subject = "s." + random.nextInt(20);
            message.subject(subject.getBytes(StandardCharsets.UTF_8), 0, subject.length());
            message.payload(new byte[60], 0, random.nextInt(60));
            store.append(message);
            model.put(message.sequence, subject);
        }
        int percent = random.nextInt(70);
        for (long sequence : List.copyOf(model.keySet())) {
            if (random.nextInt(sequence % 16 == 0 ? 2000 : 100) < percent) {
                store.remove(sequence, random.nextInt(100) == 0);
                model.remove(sequence);
            }
            if (random.nextInt(4) == 0) {
                store.tick(); // writes a list of deletions
            }
        }
    }

    private void assertModel(FileStreamStore store) {
        Map<Long, String> found = new TreeMap<>();
        StoredMessage view = new StoredMessage();
        for (long sequence = 1; sequence <= store.lastSequence(); sequence++) {
            if (store.read(sequence, view)) {
                found.put(
                        sequence,
                        new String(view.buffer(), view.subjectOffset(), view.subjectLength(), StandardCharsets.UTF_8));
                assertThat(store.firstAtOrAfter(sequence)).isEqualTo(sequence);
            }
        }
        assertThat(found).isEqualTo(model);
        assertThat(store.messages()).isEqualTo(model.size());
        assertThat(store.countMatching(SubjectFilter.of("s.1"), 1))
                .isEqualTo(model.values().stream().filter("s.1"::equals).count());
        assertThat(store.damage()).isNull();
    }
}
