package dev.natsbroker.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class PaddingTest {
    private final Padding padding = new Padding(2048);

    @Test
    void shouldGiveTheTextBack() {
        for (String text : List.of("ledger-7  ", "x".repeat(2047), "x".repeat(2048))) {
            assertThat(padding.add(text)).hasSize(2048);
            assertThat(padding.remove(padding.add(text))).isEqualTo(text);
        }
    }

    @Test
    void shouldLeaveLongerTextsAlone() {
        assertThat(Padding.NONE.add("ledger-7")).isEqualTo("ledger-7");
        assertThat(Padding.NONE.remove("ledger-7")).isEqualTo("ledger-7");
    }

    @Test
    void shouldNoticeEachChangeOfThePadding() {
        String payload = padding.add("ledger-7");
        List<String> changed = List.of(
                "ledger-7",
                payload.substring(0, 2047),
                payload.substring(0, 2047) + "?",
                payload + "a",
                padding.add("ledger-8").replace("ledger-8", "ledger-7"));

        assertThat(changed)
                .allSatisfy(each -> assertThat(padding.remove(each))
                        .contains("wrong padding")
                        .hasSizeLessThan(100));
    }

    @Test
    void shouldNotGiveTheTextBackWithoutTheMark() {
        assertThat(padding.remove(padding.add("ledger-7").replace('|', 'a'))).isNotEqualTo("ledger-7");
    }
}
