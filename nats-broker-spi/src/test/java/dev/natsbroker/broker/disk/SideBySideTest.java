package dev.natsbroker.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SideBySideTest {
    private final List<Integer> done = new ArrayList<>();
    private final List<SideBySide.Work> works = new ArrayList<>(IntStream.range(0, 5)
            .<SideBySide.Work>mapToObj(number -> () -> done.add(number))
            .toList());

    @Test
    void shouldAskForNoMoreHelpersThanAllowedAndDoEachWorkOnce() throws IOException {
        List<Runnable> offered = new ArrayList<>();

        SideBySide.run(offered::add, works, 3);
        offered.forEach(Runnable::run);

        assertThat(offered).hasSize(2);
        assertThat(done).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void shouldReportTheFailureOfAHelperWhenAllWorksHaveEnded() {
        works.add(0, () -> {
            throw new IOException("no space");
        });

        assertThatIOException()
                .isThrownBy(() -> SideBySide.run(Runnable::run, works, 2))
                .withMessage("no space");

        assertThat(done).containsExactly(0, 1, 2, 3, 4);
    }
}
