package dev.natsbroker.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LedgerCheckTest {
    private static final Stored A = new Stored(1, "a");
    private static final Stored B = new Stored(2, "b");

    private static List<String> check(List<Stored> acknowledged, Stored... second) {
        return LedgerCheck.violations(
                Set.of("a", "b", "c"), acknowledged, Map.of("s1", List.of(A, B), "s2", List.of(second)));
    }

    @Test
    void shouldLeaveOpenWhatWasNotAcknowledged() {
        assertThat(check(List.of(A), A, B)).isEmpty();
    }

    @Test
    void shouldFindALossOnOneReplica() {
        assertThat(check(List.of(A, B), A)).contains("s2 lacks the acknowledged b at 2");
    }

    @Test
    void shouldFindAMessageAtAnotherSequence() {
        assertThat(check(List.of(new Stored(1, "b")), A, B)).contains("s1 lacks the acknowledged b at 1");
    }

    @Test
    void shouldFindRepeatedAndUnsentMessages() {
        assertThat(check(List.of(), A, new Stored(2, "a"), new Stored(3, "x")))
                .contains("s2 repeats a at 2", "s2 has the unsent x at 3");
    }

    @Test
    void shouldFindAMessageThatHasOvertakenAnEarlierCall() {
        assertThat(LedgerCheck.outOfOrder(List.of(A, B))).isEmpty();
        assertThat(LedgerCheck.outOfOrder(List.of(B, A))).containsExactly("a at 1 has overtaken b at 2");
    }

    @Test
    void shouldFindAnotherOrder() {
        assertThat(check(List.of(), new Stored(1, "b"), new Stored(2, "a"))).containsExactly("s2 differs from s1");
    }
}
