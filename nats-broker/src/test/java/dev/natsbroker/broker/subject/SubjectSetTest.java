package dev.natsbroker.broker.subject;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
class SubjectSetTest {
    private static final int ROUNDS = 20_000;
    private static final String[] TOKENS = {"a", "b", "c", "*"};

    @Test
    void shouldSayTheSameAsComparingEachWithEach() {
        long seed = Seeds.chosen();
        System.out.println("SubjectSetTest seed=" + seed);
        Random random = new Random(seed);
        for (int round = 0; round < ROUNDS; round++) {
            // given
            List<String> some = filters(random);
            List<String> others = filters(random);

            // when
            SubjectSet set = SubjectSet.of(some);

            // then
            assertThat(set.firstOverlapping()).as("first of %s", some).isEqualTo(firstOverlapping(some));
            assertThat(set.firstCovered()).as("covered in %s", some).isEqualTo(firstCovered(some));
            assertThat(set.overlaps(SubjectSet.of(others)))
                    .as("%s and %s", some, others)
                    .isEqualTo(some.stream()
                            .anyMatch(one -> others.stream().anyMatch(other -> Subjects.collides(one, other))));
        }
    }

    private static List<String> filters(Random random) {
        List<String> filters = new ArrayList<>();
        int count = random.nextInt(5);
        for (int i = 0; i < count; i++) {
            StringBuilder filter = new StringBuilder(TOKENS[random.nextInt(TOKENS.length)]);
            int more = random.nextInt(3);
            for (int j = 0; j < more; j++) {
                filter.append('.').append(TOKENS[random.nextInt(TOKENS.length)]);
            }
            filters.add(random.nextInt(8) == 0 ? random.nextBoolean() ? ">" : filter + ".>" : filter.toString());
        }
        return filters;
    }

    private static int firstOverlapping(List<String> filters) {
        for (int i = 0; i < filters.size(); i++) {
            for (int j = i + 1; j < filters.size(); j++) {
                if (Subjects.collides(filters.get(i), filters.get(j))) {
                    return i;
                }
            }
        }
        return -1;
    }

    private static int firstCovered(List<String> filters) {
        for (int i = 0; i < filters.size(); i++) {
            for (int j = 0; j < filters.size(); j++) {
                if (i != j && Subjects.covers(filters.get(j), filters.get(i))) {
                    return i;
                }
            }
        }
        return -1;
    }

    @Test
    @Timeout(20)
    void shouldNotCompareEachWithEach() {
        // given: what would be 20 billion comparisons
        List<String> literals =
                IntStream.range(0, 100_000).mapToObj(i -> "a" + i + ".b").toList();
        List<String> wildcards =
                IntStream.range(0, 100_000).mapToObj(i -> "*.c" + i).toList();

        // when
        SubjectSet some = SubjectSet.of(literals);
        SubjectSet others = SubjectSet.of(wildcards);

        // then
        assertThat(some.firstOverlapping()).isEqualTo(-1);
        assertThat(others.firstOverlapping()).isEqualTo(-1);
        assertThat(some.firstCovered()).isEqualTo(-1);
        assertThat(some.overlaps(others)).isFalse();
    }

    @Test
    void shouldCompareVeryLongSubjects() {
        // given
        String longest = "a.".repeat(100_000) + "a";

        // when
        SubjectSet set = SubjectSet.of(List.of(longest, longest + ".b", "a.".repeat(100_000) + '*'));

        // then
        assertThat(set.firstOverlapping()).isZero();
    }
}
