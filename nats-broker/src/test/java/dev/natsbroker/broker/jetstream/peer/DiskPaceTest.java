package dev.natsbroker.broker.jetstream.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiskPaceTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "nobody is heard, '', 4",
        "healthy disks, 1 30 200, 4",
        "a quorum does without the slow disk, 1 1 5000, 4",
        "a quorum needs it, 1 5000, 64",
        "all are slow, 5000 1500 1000, 22",
        "all hang, 900000 900000 900000, 124"
    })
    void shouldLengthenATimeoutByTheSyncsThatAQuorumNeeds(String situation, String syncMillis, int seconds) {
        List<Long> syncs = Stream.of(syncMillis.split(" "))
                .filter(each -> !each.isEmpty())
                .map(Long::valueOf)
                .toList();

        assertThat(DiskPace.of(syncs).allow(Duration.ofSeconds(4)))
                .as(situation)
                .hasSeconds(seconds);
    }
}
