package dev.natsbroker.broker.jetstream.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DedupeTableTest {
    private static final long WINDOW = 1_000;

    private record Entry(long sequence, long time) {}

    private static byte[] bytes(String id) {
        return id.getBytes(StandardCharsets.UTF_8);
    }

    private static long find(DedupeTable table, String id, long now) {
        while (table.size() > 0 && now - table.firstDateNanos() >= WINDOW) {
            table.removeFirst();
        }
        byte[] bytes = bytes("--" + id + "-");
        return table.find(bytes, 2, bytes.length - 3);
    }

    @Test
    void shouldFindErasedIdsOnlyByTheirDigestsWhileItGrows() {
        DedupeTable table = new DedupeTable(1);
        for (int sequence = 1; sequence <= 1_000; sequence++) {
            put(table, "id" + sequence, sequence, 0);
            table.replaceByDigests(sequence / 2, sequence / 2 + 5, each -> each % 3 == 0, number -> {});
        }

        for (int sequence = 1; sequence <= 1_000; sequence++) {
            byte[] id = bytes("id" + sequence);
            boolean isErased = sequence % 3 == 0 && sequence <= 505;
            assertThat(table.find(id, 0, id.length)).isEqualTo(isErased ? 0 : sequence);
            assertThat(table.find(new IdDigest().of(id, 0, id.length), 0, IdDigest.BYTES))
                    .isEqualTo(isErased ? sequence : 0);
            table.removeFirst();
        }
        assertThat(table.bytes()).isZero();
    }

    @Test
    void shouldFindIdsWhileItShrinks() {
        DedupeTable table = new DedupeTable(1);
        IntStream.rangeClosed(1, 100_000).forEach(sequence -> put(table, "id" + sequence, sequence, 0));
        IntStream.range(0, 99_000).forEach(removed -> table.removeFirst());

        for (int sequence = 100_001; sequence <= 101_000; sequence++) {
            put(table, "id" + sequence, sequence, 0);
            assertThat(List.of(find(table, "id99000", 0), find(table, "id99999", 0), find(table, "id" + sequence, 0)))
                    .containsExactly(0L, 99_999L, (long) sequence);
        }
    }

    private static void put(DedupeTable table, String id, long sequence, long now) {
        table.put(bytes(id), 0, bytes(id).length, sequence, now);
    }

    @Test
    void shouldForgetAtTheEndOfTheWindow() {
        DedupeTable table = new DedupeTable(1);
        put(table, "a", 1, 0);
        put(table, "b", 2, 500);
        assertThat(find(table, "a", 999)).isEqualTo(1);
        assertThat(table.firstSequence()).isEqualTo(1);
        assertThat(find(table, "a", 1_000)).isZero();
        assertThat(find(table, "b", 1_000)).isEqualTo(2);
        table.forgetAll();
        assertThat(find(table, "b", 1_000)).isZero();
        assertThat(table.size()).isZero();
    }

    @Test
    void shouldLetAnIdCountAnew() {
        DedupeTable table = new DedupeTable(1);
        put(table, "a", 1, 0);
        put(table, "a", 2, 900);
        assertThat(find(table, "a", 1_100)).isEqualTo(2);
        assertThat(find(table, "a", 1_900)).isZero();
        assertThat(table.size()).isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldDoWhatASimpleMapDoes(long seed) {
        Random random = new Random(seed); // the seed is in the test's name
        DedupeTable table = new DedupeTable(seed);
        Map<String, Entry> model = new LinkedHashMap<>();
        long now = 0;
        for (int i = 1; i < 40_000; i++) {
            int step = i % 10_000 < 5_000 ? 1 : 40;
            now += random.nextInt(3) == 0 ? random.nextInt(step + 1) : 0;
            String id = "id-" + "x".repeat(random.nextInt(40)) + random.nextInt(3_000);
            long time = now;
            if (i % 2_000 == 0) {
                model.values().removeIf(entry -> time - entry.time() >= WINDOW);
            }
            Entry expected = model.get(id);
            long known = expected == null || now - expected.time() >= WINDOW ? 0 : expected.sequence();
            if (find(table, id, now) != known) {
                fail("%s at %d is %d, not %d", id, now, find(table, id, now), known);
            }
            if (known == 0 || random.nextInt(10) == 0) {
                put(table, id, i, now);
                model.put(id, new Entry(i, now));
            }
        }
    }

    @Test
    @Tag("full")
    void shouldHoldManyLongIds() {
        DedupeTable table = new DedupeTable(1);
        String tail = "y".repeat(3_000);
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < 2_000; i++) {
                put(table, i + tail, i + 1, round * 2_000L + i / 10);
            }
            assertThat(find(table, "0" + tail, round * 2_000L + 200)).isEqualTo(1);
            assertThat(find(table, "1999" + tail, round * 2_000L + 200)).isEqualTo(2_000);
        }
    }

    @Test
    void shouldShowEntriesAsTheyWere() {
        DedupeTable table = new DedupeTable(1);
        table.continueAt(1_000);
        for (int i = 0; i < 700; i++) {
            put(table, "id-" + i, i + 1, i);
        }
        for (int i = 0; i < 100; i++) {
            table.removeFirst();
        }
        DedupeTable.Entries entries = table.entries(1_050, 1_650);

        for (int i = 700; i < 2_000; i++) {
            put(table, "another-" + i, i + 1, i);
        }
        table.forgetAll();

        List<String> seen = new ArrayList<>();
        entries.forEach((sequence, date, ids, offset, length) ->
                seen.add(sequence + " " + date + " " + new String(ids, offset, length, StandardCharsets.UTF_8)));
        assertThat(entries.from()).isEqualTo(1_100);
        assertThat(seen).hasSize(entries.count()).hasSize(550);
        assertThat(seen.get(0)).isEqualTo("101 100 id-100");
        assertThat(seen.get(549)).isEqualTo("650 649 id-649");
    }
}
