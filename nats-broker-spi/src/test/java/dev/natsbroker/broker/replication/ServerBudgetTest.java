package dev.natsbroker.broker.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.replication.ServerBudget.Part;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ServerBudgetTest {

    private static final long ALLOWANCE = 800;

    private final ServerBudget budget = new ServerBudget(ServerBudget.USUAL_GROUPS);
    private final Part own = budget.newPart();

    private List<Part> others(int count, long bytes) {
        List<Part> others = Stream.generate(budget::newPart).limit(count).toList();
        others.forEach(other -> other.hold(bytes));
        return others;
    }

    @Test
    void shouldNotLimitTheUsualGroupsWhateverTheyHold() {
        others(3, 10 * ALLOWANCE);
        others(28, 0);

        assertThat(own.isShared()).isFalse();
        assertThat(own.limit(ALLOWANCE)).isEqualTo(ALLOWANCE);
        assertThat(own.room(ALLOWANCE)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void shouldGiveOneGroupWhatTheOthersLeave() {
        others(31, 50);
        own.hold(ALLOWANCE);

        assertThat(own.limit(ALLOWANCE)).isEqualTo(ALLOWANCE);
        assertThat(own.room(ALLOWANCE)).isEqualTo(4 * ALLOWANCE - 31 * 50);
    }

    @Test
    void shouldAssureAnEqualPart() {
        others(31, ALLOWANCE);

        assertThat(own.limit(ALLOWANCE)).isEqualTo(4 * ALLOWANCE / 32);
    }

    @Test
    void shouldFitAllGroupsOnceEachHasTakenItsLimit() {
        List<Part> parts = others(32, ALLOWANCE);

        parts.forEach(part -> part.hold(part.limit(ALLOWANCE)));

        assertThat(parts.stream().mapToLong(part -> part.limit(ALLOWANCE)).sum())
                .isEqualTo(4 * ALLOWANCE);
    }

    @Test
    void shouldForgetGroupsThatHaveEnded() {
        others(31, ALLOWANCE).forEach(other -> other.hold(0));

        assertThat(own.isShared()).isFalse();
    }
}
