package dev.natsbroker.broker.subject;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConcurrentFiltersTest {
    private final ConcurrentFilters filters = new ConcurrentFilters();
    private final Random random = new Random(1);

    private byte[] draw(String tokens, String lastTokens) {
        StringJoiner subject = new StringJoiner(".");
        for (int left = random.nextInt(4); left >= 0; left--) {
            String choice = left == 0 ? lastTokens : tokens;
            subject.add(String.valueOf(choice.charAt(random.nextInt(choice.length()))));
        }
        return subject.toString().getBytes(UTF_8);
    }

    @Test
    void shouldAgreeWithAComparisonOfEachFilter() {
        List<byte[]> added = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            if (random.nextInt(12) < added.size()) {
                filters.remove(added.remove(random.nextInt(added.size())));
            } else {
                byte[] filter = draw("abcd*", "abcd*>");
                added.add(filter);
                filters.add(filter);
            }
            byte[] subject = draw("abcd", "abcd");
            byte[] other = draw("abcd*", "abcd*>");

            assertThat(filters.match(subject, 0, subject.length))
                    .isEqualTo(added.stream().anyMatch(filter -> Subjects.matches(filter, subject)));
            assertThat(filters.overlap(other))
                    .isEqualTo(added.stream().anyMatch(filter -> Subjects.collides(filter, other)));
        }
    }

    @Test
    void shouldFindAFilterWhileOthersComeAndGo() {
        byte[] stays = "orders.stays".getBytes(UTF_8);
        List<byte[]> others = IntStream.range(0, 10_000)
                .mapToObj(i -> ("orders." + i).getBytes(UTF_8))
                .toList();
        filters.add(stays);

        CompletableFuture<Void> changes = CompletableFuture.runAsync(() -> {
            others.forEach(filters::add);
            others.forEach(filters::remove);
        });

        do {
            assertThat(filters.match(stays, 0, stays.length)).isTrue();
        } while (!changes.isDone());
        changes.join();
    }
}
