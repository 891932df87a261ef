package dev.natsbroker.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class HeapPlanTest {
    @ParameterizedTest
    @ValueSource(longs = {100L << 20, 400L << 20, 30L << 30})
    void shouldFitAllUsesBesideAFullBudget(long heap) {
        HeapBudget budget = new HeapBudget(heap);
        budget.newShare().add(budget.max());
        List<HeapAllowance> all = new ArrayList<>();

        for (HeapPlan use : HeapPlan.values()) {
            AtomicLong held = new AtomicLong();
            HeapAllowance allowance = new HeapAllowance(use, held::get);
            allowance.countIn(budget);
            held.set(allowance.room());
            all.add(allowance);
        }

        assertThat(all).allMatch(each -> each.held() >= heap / 256);
        assertThat(budget.total() + all.stream().mapToLong(HeapAllowance::held).sum())
                .isLessThan(heap - heap / 32);
    }

    @ParameterizedTest
    @EnumSource
    void shouldGiveAUseItsLimitWhileTheHeapHasRoom(HeapPlan use) {
        HeapBudget budget = HeapBudget.ofProcess();
        HeapBudget.Share others = budget.newShare();
        HeapAllowance allowance = new HeapAllowance(use, () -> 0);
        allowance.countIn(budget);

        others.set(ProcessMemory.heapMax());
        assertThat(allowance.allows(use.limit())).isFalse();

        others.set(budget.limit() / 2);
        assertThat(allowance.allows(use.limit())).isTrue();
    }
}
