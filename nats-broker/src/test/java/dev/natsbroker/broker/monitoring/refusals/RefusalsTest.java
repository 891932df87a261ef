package dev.natsbroker.broker.monitoring.refusals;

import static dev.natsbroker.broker.monitoring.refusals.Counted.assertCounted;
import static dev.natsbroker.broker.refusal.RefusalCause.INTERNAL_ERROR;
import static dev.natsbroker.broker.refusal.RefusalCause.PUBLISH_DENIED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.lane.LaneFailures;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RefusalsTest implements ServerLog {
    private final ManualClock clock = new ManualClock(Instant.EPOCH);
    private final List<String> lines = new ArrayList<>();
    private final Refusals refusals = new Refusals(this, clock);

    @Override
    public void write(Level level, String text) {
        lines.add(text);
    }

    @Override
    public boolean isEnabled(Level level) {
        return level != Level.DEBUG;
    }

    private void deny(String account, String stream, String party) {
        refusals.refused(
                Level.ERROR,
                PUBLISH_DENIED.of("denied").in(account).ofStream(stream).by(party));
    }

    private long recentCount() {
        return refusals.recent(PUBLISH_DENIED).stream()
                .mapToLong(RecentRefusals::count)
                .sum();
    }

    @Test
    void shouldKeepItsMemoryBoundedAndLoseNoCount() {
        deny("A", "S", "first");
        IntStream.range(0, 10_000).forEach(i -> deny("A" + i, "S" + i, "x".repeat(1000 - i % 999) + i));

        assertThat(refusals.recent(PUBLISH_DENIED))
                .hasSize(CauseCounts.TALLIES_MAX)
                .allMatch(recent -> recent.last().party().length() < 300)
                .anyMatch(recent -> recent.last().party().equals("first"));
        assertThat(recentCount()).isEqualTo(10_001).isEqualTo(refusals.total(PUBLISH_DENIED));
    }

    @Test
    void shouldStillNameTheAccountWhenAnotherHasManyClients() {
        IntStream.range(0, 10_000).forEach(i -> deny("A", "", "client " + i));
        deny("B", "S", "late");

        assertThat(refusals.recent(PUBLISH_DENIED))
                .last()
                .matches(recent -> recent.last().account().equals("B"));
    }

    @Test
    void shouldThrottleTheLinesOfClientsThatChangeTheirNames() {
        IntStream.range(0, 10_000).forEach(i -> deny("A", "S" + i, "client " + i));
        assertThat(lines).hasSize(100);

        refusals.summarize();
        refusals.summarize();
        assertThat(lines).hasSize(101).last().asString().startsWith("Left out 9900 more lines on publish_denied");

        clock.advance(Duration.ofMinutes(1));
        deny("A", "S0", "client 0");
        assertThat(lines).hasSize(102);
    }

    @Test
    void shouldCountOnlyTheLastFifteenMinutesAsRecent() {
        for (int minute = 1; minute <= 40; minute++) {
            deny("A", "", "c");
            assertThat(recentCount()).isEqualTo(Math.min(minute, 15));
            clock.advance(Duration.ofMinutes(1));
        }
        clock.advance(Duration.ofMinutes(13));
        assertThat(recentCount()).isOne();
        clock.advance(Duration.ofMinutes(1));

        assertThat(refusals.recent(PUBLISH_DENIED)).isEmpty();
        assertThat(refusals.total(PUBLISH_DENIED)).isEqualTo(40);
    }

    @Test
    void shouldCountAFailedTaskAndLogItsWholeStackTrace() {
        new LaneFailures(refusals, new MemoryWatch(clock)).report("A task", new IllegalStateException("broken"));

        assertThat(assertCounted(refusals, INTERNAL_ERROR).text())
                .contains("broken")
                .doesNotContain("\n");
        assertThat(lines).singleElement().asString().contains("\tat ");
    }
}
