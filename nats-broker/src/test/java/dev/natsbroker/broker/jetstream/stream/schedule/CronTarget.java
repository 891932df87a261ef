package dev.natsbroker.broker.jetstream.stream.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.fuzz.FuzzTarget;
import java.time.Duration;
import java.time.Instant;
import java.time.zone.ZoneOffsetTransition;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A schedule, and on a second line its time zone. It is asked for its next time around the changes of that zone's clocks. */
public final class CronTarget implements FuzzTarget {

    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    @Override
    public Stream<byte[]> seeds() {
        return FuzzTarget.texts(
                "@at 2026-11-25T12:00:00.5+01:00",
                "@every 1h30m1.5s",
                "0 0 0 29 2 ?",
                "10/20 0,30 8-9 13 jan mon-fri\nUTC",
                "0 30 2 * * *\nEurope/Berlin",
                "@daily\nAmerica/Havana",
                "*/15 * * * * *\nAustralia/Lord_Howe",
                "0 * * * * *\nPacific/Chatham");
    }

    @Override
    public boolean accepts(byte[] input) {
        String[] lines = new String(input, UTF_8).split("\n", 2);
        MessageSchedule schedule =
                MessageSchedule.parse(lines[0], lines.length == 1 ? null : MessageSchedule.zone(lines[1]));
        if (schedule == null) {
            return false;
        }
        Instant time = START;
        for (int i = 0; i < 2; i++) {
            ZoneOffsetTransition change = schedule.zone().getRules().nextTransition(time);
            time = change == null ? time : change.getInstant();
            checkNext(schedule, time.minus(Duration.ofHours(2)));
            checkNext(schedule, time);
        }
        return true;
    }

    private static void checkNext(MessageSchedule schedule, Instant now) {
        long nanos = TimeUnit.SECONDS.toNanos(now.getEpochSecond());
        assertThat(schedule.next(nanos, nanos) > nanos || !schedule.repeats())
                .as("fires after %s", now)
                .isTrue();
    }
}
