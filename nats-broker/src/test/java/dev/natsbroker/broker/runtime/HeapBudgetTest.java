package dev.natsbroker.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {
    private final HeapBudget budget = new HeapBudget(96 << 20);
    private final List<String> closed = new ArrayList<>();

    private HeapBudget.Share connection(String name) {
        return budget.newConnectionShare(() -> closed.add(name));
    }

    private static long fill(HeapBudget.Share share) {
        while (share.admits(1024)) {
            share.add(1024);
        }
        return share.held();
    }

    @Test
    void shouldGiveOneHolderHalfOfTheHeap() {
        assertThat(fill(connection("leaky"))).isEqualTo(48 << 20);
        assertThat(connection("modest").admits(1 << 20)).isTrue();
        assertThat(closed).isEmpty();
    }

    @Test
    void shouldCloseTheLargestConnectionOnceForASmallerHolder() {
        connection("large").add(10 << 20);
        fill(connection("largest"));

        assertThat(fill(budget.newShare())).isGreaterThan(8 << 20);
        assertThat(closed).containsExactly("largest");
        assertThat(budget.total()).isLessThanOrEqualTo(budget.max());
    }

    @Test
    void shouldKeepConnectionsWhenOtherHoldersFillTheHeap() {
        connection("innocent").add(1 << 20);

        for (int i = 0; i < 100; i++) {
            fill(budget.newShare());
        }

        assertThat(connection("modest").admits(100_000)).isTrue();
        assertThat(closed).isEmpty();
    }
}
