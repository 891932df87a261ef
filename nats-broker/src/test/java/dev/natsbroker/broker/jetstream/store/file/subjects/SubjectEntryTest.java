package dev.natsbroker.broker.jetstream.store.file.subjects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.file.lsm.MapValue;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An entry against the set of its sequences, stored and read again after each change. */
@Tag("full")
class SubjectEntryTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldListTheLatestSequencesAndBoundTheFirst(long seed) {
        Random random = new Random(seed); // the seed is in the test's name
        TreeSet<Long> model = new TreeSet<>();
        SubjectEntry entry = new SubjectEntry();
        for (long step = 1; step < 20_000; step++) {
            boolean grows = step / 300 % 2 == 0;
            long sequence = random.nextInt(4) > 0 ? 2 * step : 2 * random.nextLong(step) + 1;
            if (model.isEmpty() || random.nextInt(4) < (grows ? 3 : 1)) {
                if (model.add(sequence)) {
                    entry.add(sequence);
                }
            } else {
                remove(entry, model, List.copyOf(model).get(random.nextInt(model.size())));
            }
            if (!model.isEmpty()) {
                entry.read(entry.writeTo(new MapValue()));
                compare(entry, model);
            }
        }
    }

    private static void remove(SubjectEntry entry, TreeSet<Long> model, long sequence) {
        model.remove(sequence);
        entry.remove(sequence);
        if (!model.isEmpty() && entry.listedCount() == 0) {
            entry.list(model.last());
        }
    }

    private static void compare(SubjectEntry entry, TreeSet<Long> model) {
        assertThat(entry.count()).isEqualTo(model.size());
        assertThat(entry.first()).isBetween(entry.hasUnlisted() ? 1 : model.first(), model.first());
        assertThat(IntStream.range(0, entry.listedCount())
                        .mapToObj(entry::listed)
                        .toList())
                .hasSizeBetween(1, SubjectEntry.LISTED_MAX)
                .isEqualTo(List.copyOf(model.tailSet(entry.listed(0))));
    }
}
