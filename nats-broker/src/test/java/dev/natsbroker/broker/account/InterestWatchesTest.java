package dev.natsbroker.broker.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InterestWatchesTest {
    @ParameterizedTest
    @CsvSource({"a.b, a.b", "a.*, a.b a.ü", "a.>, a.b a.b.c a.ü", "*.b, a.b ab.b", "a.*.c, a.b.c", "*, a b", "c.>, ''"})
    void shouldNotifyTheWatchesThatASubscriptionMatches(String subscription, String expected) {
        InterestWatches watches = new InterestWatches();
        List<String> notified = new ArrayList<>();
        for (String subject : List.of("a", "a.b", "a.b.c", "a.ü", "ab.b", "b")) {
            watches.add(subject.getBytes(UTF_8), () -> notified.add(subject));
        }

        watches.changed(subscription.getBytes(UTF_8));

        assertThat(String.join(" ", notified)).isEqualTo(expected);
    }
}
