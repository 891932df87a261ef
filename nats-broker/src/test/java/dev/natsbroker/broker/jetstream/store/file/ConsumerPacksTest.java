package dev.natsbroker.broker.jetstream.store.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.file.FileStoreRig.TextState;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams with many consumers keep them in packs. */
class ConsumerPacksTest {
    private static final StreamFiles FILES = new StreamFiles(FileStoreRig.DIRECTORY);

    private record Live(ConsumerStore store, TextState state) {}

    private final FileStoreRig rig = new FileStoreRig(5);
    private final FileStreamStore store = rig.create();
    private final Map<String, Live> live = new HashMap<>();

    @Test
    void shouldPackAllButTheFirstConsumers() throws IOException {
        create(1, 300);

        rig.checkpoint(store);

        assertThat(files(".state")).hasSize(127);
        assertThat(files(".pack")).containsExactly(FILES.pack(1), FILES.pack(2));
        assertThat(checkpointVersion()).isEqualTo(2);
        assertThat(texts(rig.crashAndOpen())).isEqualTo(expected());
    }

    @Test
    void shouldKeepSingleFilesForFewConsumersWithHighIds() throws IOException {
        create(1, 200);
        delete(1, 198);

        rig.checkpoint(store);

        assertThat(files(".state")).hasSize(2);
        assertThat(files(".pack")).isEmpty();
        assertThat(checkpointVersion()).isEqualTo(1);
    }

    @Test
    void shouldRewriteOnlyThePackThatHasChanged() {
        create(1, 600);
        rig.checkpoint(store);
        change("c300");
        rig.disk.failWrites(path -> path.startsWith(FILES.consumers())
                && !String.valueOf(path.getFileName()).startsWith("2.pack"));

        rig.checkpoint(store);

        assertThat(texts(rig.crashAndOpen())).isEqualTo(expected());
    }

    @Test
    void shouldDeleteEmptyPacks() {
        create(1, 300);
        rig.checkpoint(store);
        delete(128, 300);

        rig.checkpoint(store);

        assertThat(files(".pack")).isEmpty();
        assertThat(files(".packcopy")).isEmpty();
        assertThat(texts(rig.crashAndOpen())).isEqualTo(expected());
    }

    @Test
    void shouldMendADamagedPackFromItsCopy() {
        create(1, 200);
        rig.checkpoint(store);
        rig.disk.flipRandomBit(FILES.pack(1));

        FileStreamStore opened = rig.open();
        assertThat(texts(opened)).isEqualTo(expected());

        rig.checkpoint(opened);
        rig.disk.flipRandomBit(FILES.consumerCopy(FILES.pack(1)));
        assertThat(texts(rig.crashAndOpen())).isEqualTo(expected());
    }

    @Test
    void shouldWriteWhatAnAbandonedCheckpointHasCaptured() {
        changeEveryKindOfFile();
        store.asset().checkpoint(rig.log.position()).abandoned();

        rig.checkpoint(store);

        assertThat(texts(rig.crashAndOpen())).isEqualTo(expected());
        assertThat(files(".state")).containsExactly(FILES.consumer("c2"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLoseNothingWhereverACheckpointIsInterrupted(boolean powerCut) throws IOException {
        boolean isInterrupted = true;
        for (int operations = 0; isInterrupted; operations++) {
            isInterrupted = new ConsumerPacksTest().survivesCrashAfter(operations, powerCut);
        }
    }

    private boolean survivesCrashAfter(int operations, boolean powerCut) throws IOException {
        changeEveryKindOfFile();
        rig.disk.takeImageAfter(operations, powerCut);
        store.asset().checkpoint(rig.log.position()).write();
        boolean isInterrupted = rig.disk.isImageTaken();
        rig.disk = rig.disk.image(powerCut);

        FileStreamStore opened = rig.open();
        assertThat(texts(opened)).as("after %d operations", operations).isEqualTo(expected());

        opened.asset().secure(); // as the journal does after a recovery
        rig.checkpoint(opened);
        assertThat(texts(rig.crashAndOpen()))
                .as("after %d operations", operations)
                .isEqualTo(expected());
        assertThat(files(".state")).containsExactly(FILES.consumer("c2"));
        return isInterrupted;
    }

    /** Consumers move from their own files into a pack, one is deleted, and one is created again under its name. */
    private void changeEveryKindOfFile() {
        create(1, 130);
        delete(3, 127);
        rig.checkpoint(store);
        change("c2");
        change("c128");
        delete(130, 130);
        delete(1, 1);
        create(1, 1);
        create(131, 270);
    }

    @Test
    void shouldAskOnlyChangedConsumersForTheirEffects() {
        int[] visits = {0};
        store.createConsumer("idle", new byte[0], new DurableState() {
            @Override
            public boolean log(ConsumerStore to) {
                visits[0]++;
                return false;
            }

            @Override
            public byte[] snapshot() {
                return new byte[0];
            }

            @Override
            public void restore(byte[] snapshot) {}

            @Override
            public void apply(byte[] effect, int offset, int length) {}
        });
        ConsumerState busy = new ConsumerState();
        ConsumerStore busyStore = store.createConsumer("busy", new byte[0], busy);
        store.asset().logAll();
        visits[0] = 0;

        for (long sequence = 1; sequence <= 2; sequence++) {
            long before = busyStore.position();
            busy.deliver(sequence, 1, true);
            store.asset().logAll();
            assertThat(busyStore.position()).isGreaterThan(before);
        }

        assertThat(visits[0]).isZero();
    }

    private void create(int from, int to) {
        for (int i = from; i <= to; i++) {
            TextState state = new TextState();
            live.put("c" + i, new Live(store.createConsumer("c" + i, new byte[0], state), state));
            change("c" + i);
        }
    }

    private void change(String name) {
        Live consumer = Objects.requireNonNull(live.get(name));
        byte[] effect = ("@" + rig.log.position()).getBytes(UTF_8);
        consumer.store.log(effect, 0, effect.length);
        consumer.state.apply(effect, 0, effect.length);
    }

    private void delete(int from, int to) {
        for (int i = from; i <= to; i++) {
            Objects.requireNonNull(live.remove("c" + i)).store.delete();
        }
    }

    private Map<String, String> expected() {
        return live.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().state.toString()));
    }

    private static Map<String, String> texts(FileStreamStore opened) {
        return opened.recoveredConsumers().stream()
                .collect(Collectors.toMap(each -> each.name(), each -> String.valueOf(each.state())));
    }

    private List<Path> files(String suffix) {
        return rig.disk.files(path -> path.toString().endsWith(suffix));
    }

    private int checkpointVersion() throws IOException {
        return rig.disk.read(FILES.checkpoint())[4];
    }
}
