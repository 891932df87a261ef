package dev.natsbroker.broker.jetstream.stream.origin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A message is written as its sequence and its timestamp. Each connection follows a restart. */
class CopiedRangesTest {
    private String stored = "";

    /** Returns the deliveries that a source would copy. */
    private String connect(String deliveries) {
        CopiedRanges copied = CopiedRanges.parse(stored);
        StringJoiner taken = new StringJoiner(" ");
        for (String message : deliveries.split(" ")) {
            long sequence = Long.parseLong(message.split("@")[0]);
            long nanos = Long.parseLong(message.split("@")[1]);
            if (!copied.has(sequence, nanos)) {
                copied.add(sequence, nanos);
                taken.add(message);
            }
        }
        stored = copied.text();
        return taken.toString();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            unchanged                        | 1@10 2@20 3@30            | 2@20 3@30 4@40           | 4@40
            equal timestamps                 | 1@10 2@10                 | 1@10 2@10 3@10           | 3@10
            clock set back earlier           | 1@10 2@90 3@20            | 1@10 2@90 3@20 4@30      | 4@30
            clock set back now               | 1@10 2@90                 | 2@90 3@20                | 3@20
            gone back and grown again        | 1@10 2@20 3@30            | 1@10 2@40 3@50 4@60      | 2@40 3@50 4@60
            gone back with the clock         | 1@10 2@20 3@30 4@40       | 2@20 3@15 4@35           | 3@15 4@35
            created again                    | 1@10 2@20                 | 1@30 2@40                | 1@30 2@40
            created again with a slow clock  | 1@10 2@20 3@30 4@40       | 1@12 2@22 3@32           | 1@12 2@22 3@32
            the same, after a reconnect      | 1@10 2@20 3@30 4@40, 1@12 | 2@22 3@32                | 2@22 3@32
            an old backup, then a newer one  | 1@10 2@20 3@30, 1@10 2@90 | 1@10 2@20 3@30 4@40      | 4@40
            a backup from before the source  | 3@30 4@40 5@50            | 2@20 3@30 4@40           | 2@20
            the same, after limits           | 3@30 4@40 5@50, 2@20 3@30 | 4@40 5@50 6@60           | 6@60
            """)
    void shouldCopyOnlyWhatIsNew(String history, String earlier, String deliveries, String expected) {
        List.of(earlier.split(", ")).forEach(this::connect);

        assertThat(connect(deliveries)).isEqualTo(expected);
        assertThat(connect(deliveries)).isEmpty();
    }

    @Test
    void shouldStaySmallAndRepeatNothingIfTheClockIsSetBackOften() {
        String history = IntStream.rangeClosed(1, 100)
                .mapToObj(i -> i + "@" + (1_000 - i))
                .collect(Collectors.joining(" "));
        assertThat(connect(history)).isEqualTo(history);

        assertThat(connect(history)).isEmpty();
        assertThat(stored.split(",")).hasSize(8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "17", "ack", "1@2-3@4,x", "1@2-3@99999999999999999999"})
    void shouldKnowNothingFromOtherText(String text) {
        assertThat(CopiedRanges.parse(text).text()).isEmpty();
    }
}
