package dev.natsbroker.bench.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PlanTest {
    @Test
    void shouldReadItsArguments() {
        assertThat(Plan.of(List.of("--seed=7", "--seconds=60", "--servers=5", "--faults=one-way,pause")))
                .isEqualTo(new Plan(7, Duration.ofMinutes(1), 5, List.of(Fault.ONE_WAY, Fault.PAUSE)));
    }

    @Test
    void shouldSayWhatIsAllowed() {
        Map.of(
                        "--servers=4",
                        "use 3 or 5",
                        "--seconds=0",
                        "use 1 to 7200",
                        "--seed=x",
                        "use a whole number",
                        "--faults=",
                        "kill-leader",
                        "7",
                        "--seed=N")
                .forEach((argument, advice) -> assertThatIllegalArgumentException()
                        .isThrownBy(() -> Plan.of(List.of(argument)))
                        .withMessageContaining(advice));
    }
}
