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
        assertThat(Plan.of(List.of(
                        "--seed=7", "--seconds=60", "--servers=5", "--faults=one-way,old-disk", "--payload=2048")))
                .isEqualTo(new Plan(7, Duration.ofMinutes(1), 5, List.of(Fault.ONE_WAY, Fault.OLD_DISK), 2048));
    }

    @Test
    void shouldSizeTheDisksForThePayload() {
        assertThat(Plan.of(List.of("--seconds=3600", "--payload=2048")).diskBytes())
                .isGreaterThan(Plan.of(List.of("--seconds=3600")).diskBytes() + 2 * 3600L * 150 * 2048);
    }

    @Test
    void shouldRefuseAPayloadThatDoesNotFit() {
        Plan plan = Plan.of(List.of("--seconds=3600", "--payload=2048"));

        plan.requireRoom(20L << 30);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> plan.requireRoom(10L << 30))
                .withMessageContaining("10240 MiB are free: use a smaller payload");
    }

    @Test
    void shouldSayWhatIsAllowed() {
        Map.of(
                        "--servers=4",
                        "use 3 or 5",
                        "--seconds=0",
                        "use 1 to 7200",
                        "--payload=-1",
                        "use 0 to 65536",
                        "--payload=65537",
                        "use 0 to 65536",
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
