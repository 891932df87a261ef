package dev.natsbroker.broker.jetstream.store.file.lsm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A map on disk against a {@link TreeMap}, with background work that runs at random moments. */
@Tag("full")
class DiskMapTest {
    private static final Path DIRECTORY = Path.of("/stream/map").toAbsolutePath();

    private final Deque<Runnable> background = new ArrayDeque<>();
    private final TreeMap<String, Long> model = new TreeMap<>();
    private final MapValue value = new MapValue();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldBehaveLikeASortedMap(long seed) throws IOException {
        Random random = new Random(seed); // the seed is in the test's name
        SimulatedDisk disk = new SimulatedDisk(seed);
        DiskMap map = new DiskMap(disk, DIRECTORY, new IndexMemory(IndexSizes.SMALL), background::add);
        for (long step = 1; step <= 20_000; step++) {
            String key = Integer.toString(random.nextInt(3_000), 3) + "x".repeat(random.nextInt(50) == 0 ? 300 : 0);
            assertThat(map.get(key.getBytes(UTF_8), 0, key.length(), value) ? value.get(0) : null)
                    .isEqualTo(model.get(key));
            put(map, key, random.nextInt(4) == 0 ? 0 : step);
            if (random.nextInt(10) == 0 && !background.isEmpty()) {
                (random.nextBoolean() ? background.removeFirst() : background.removeLast()).run();
            }
            if (step % 1_000 == 0) {
                long floor = step - 5_000;
                map.expireBelow(floor);
                model.values().removeIf(number -> number < floor);
                assertThat(scanRewriting(map, key))
                        .containsExactlyElementsOf(model.tailMap(key).entrySet());
            }
        }
        assertThat(disk.list(DIRECTORY)).as("runs are merged").hasSizeLessThan(30);
    }

    private void put(DiskMap map, String key, long number) throws IOException {
        map.put(
                key.getBytes(UTF_8),
                0,
                key.length(),
                number == 0 ? value.clear() : value.clear().add(number));
        model.compute(key, (same, before) -> number == 0 ? null : number);
    }

    /** Also writes some entries again while it scans, which replaces memtables and runs under the cursor. */
    private List<Map.Entry<String, Long>> scanRewriting(DiskMap map, String from) throws IOException {
        List<Map.Entry<String, Long>> found = new ArrayList<>();
        map.scan(from.getBytes(UTF_8), (key, length, visited) -> {
            String text = new String(key, 0, length, UTF_8);
            if (!visited.isEmpty() && found.add(Map.entry(text, visited.get(0))) && found.size() % 20 == 0) {
                assertThatCode(() -> put(map, text, visited.get(0))).doesNotThrowAnyException();
            }
            return true;
        });
        return found;
    }
}
