package dev.natsbroker.broker.jetstream.store.file.format;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SequenceRangesTest {
    private static List<String> texts(SequenceRanges ranges) {
        List<String> texts = new ArrayList<>();
        ranges.forEach((from, to) -> texts.add(from + "-" + to));
        return texts;
    }

    @Test
    void shouldJoinWhatTouchesOrOverlaps() {
        SequenceRanges ranges = new SequenceRanges();
        ranges.add(20, 25);
        ranges.add(1, 3);
        ranges.add(30, 30);
        ranges.add(4, 9);
        ranges.add(22, 23);
        ranges.add(1, 3);

        ranges.normalize();

        assertThat(texts(ranges)).containsExactly("1-9", "20-25", "30-30");
    }

    @Test
    void shouldHoldTheSameSequencesAsBefore() {
        long seed = Seeds.chosen();
        System.out.println("SequenceRangesTest seed " + seed);
        Random random = new Random(seed);
        for (int round = 0; round < 500; round++) {
            SequenceRanges ranges = new SequenceRanges();
            TreeSet<Long> expected = new TreeSet<>();
            for (int i = random.nextInt(40); i > 0; i--) {
                long from = 1 + random.nextInt(200);
                long to = from + random.nextInt(6);
                ranges.add(from, to);
                LongStream.rangeClosed(from, to).forEach(expected::add);
            }

            ranges.normalize();

            List<Long> found = new ArrayList<>();
            ranges.forEach((from, to) -> LongStream.rangeClosed(from, to).forEach(found::add));
            assertThat(found).as("round %d", round).containsExactlyElementsOf(expected);
        }
    }
}
