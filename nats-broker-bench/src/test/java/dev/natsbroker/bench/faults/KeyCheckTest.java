package dev.natsbroker.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class KeyCheckTest {
    private static final KeyCall FIRST = written(0, "a", 1, 10, 20);

    private static KeyCall written(long expected, String value, long revision, long begin, long end) {
        return new KeyCall(KeyCall.Kind.WRITTEN, expected, value, revision, begin, end);
    }

    private static KeyCall read(String value, long revision, long at) {
        return new KeyCall(KeyCall.Kind.READ, 0, value, revision, at, at + 1);
    }

    private static KeyCall refused(long expected, String value, long at) {
        return new KeyCall(KeyCall.Kind.REFUSED, expected, value, 0, at, at + 1);
    }

    private static KeyCall inDoubt(long expected, String value, long at) {
        return new KeyCall(KeyCall.Kind.IN_DOUBT, expected, value, 0, at, at + 1);
    }

    private static void assertFinds(String violation, KeyCall... history) {
        assertThat(KeyCheck.violations(List.of(history)))
                .singleElement()
                .asString()
                .contains(violation);
    }

    @Test
    void shouldAllowEitherValueDuringAWrite() {
        assertThat(KeyCheck.violations(List.of(FIRST, read("", 0, 12), refused(0, "b", 14), read("a", 1, 16))))
                .isEmpty();
    }

    @Test
    void shouldLetAWriteInDoubtHappenLateOrNever() {
        assertThat(KeyCheck.violations(
                        List.of(FIRST, inDoubt(1, "b", 30), inDoubt(1, "c", 30), read("a", 1, 40), read("c", 7, 50))))
                .isEmpty();
    }

    @Test
    void shouldFindAStaleRead() {
        assertFinds("in force at 30", FIRST, read("", 0, 30));
    }

    @Test
    void shouldFindReadsThatGoBackDuringAWrite() {
        assertFinds("in force at 16", FIRST, read("a", 1, 12), read("", 0, 16));
    }

    @Test
    void shouldFindAReadBeforeItsWrite() {
        assertFinds("in force at 10", FIRST, read("a", 1, 5));
    }

    @Test
    void shouldFindTwoWinners() {
        assertFinds("its write expected 0", FIRST, written(0, "b", 2, 10, 20));
        assertFinds("several values", FIRST, written(0, "b", 1, 10, 20));
    }

    @Test
    void shouldFindARefusedWriteThatHappened() {
        assertFinds("refused or never sent", FIRST, refused(0, "b", 30), read("b", 2, 40));
    }

    @Test
    void shouldFindARefusalWithoutAReason() {
        assertFinds("never replaced", FIRST, refused(1, "b", 30), read("a", 1, 40));
        assertFinds("in force at 10", refused(0, "b", 5), FIRST);
    }
}
