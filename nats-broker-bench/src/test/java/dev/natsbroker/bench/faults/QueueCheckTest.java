package dev.natsbroker.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QueueCheckTest {
    private final QueueCheck check = new QueueCheck();

    private List<String> violations() {
        return check.violations(Set.of("a", "b"), List.of(new Stored(1, "a")));
    }

    @Test
    void shouldAllowADeliveryThatWasUnderWay() {
        check.delivered("a", 1);
        check.confirmed("a", 3);
        check.delivered("a", 2);

        assertThat(violations()).isEmpty();
    }

    @Test
    void shouldFindAJobThatComesAgain() {
        check.delivered("a", 1);
        check.confirmed("a", 2);
        check.delivered("a", 3);
        check.confirmed("a", 4);

        assertThat(violations()).containsExactly("a came again 0 ms after it was confirmed");
    }

    @Test
    void shouldFindLostAndUnsentJobs() {
        check.delivered("x", 1);

        assertThat(violations())
                .containsExactly("a was acknowledged at 1 and never delivered", "x was delivered and never sent");
    }
}
