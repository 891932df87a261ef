package dev.natsbroker.broker.jetstream.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Somebody sets the wall clock while a stream is there, or while the server is down: durations stay what they are. */
class SetClockTest {
    private static final long SECOND = 1_000_000_000L;
    private static final String ID = "Nats-Msg-Id: a";

    @ParameterizedTest
    @ValueSource(ints = {-72, -2, 0, 2, 72})
    void shouldExpireByAgeInTime(int hours) {
        try (var s = new StreamFixture(c -> c.maxAgeNanos(10 * SECOND).allowMsgTtl(true))) {
            s.publish("s.1", "before");
            s.publish("s.2", "before", "Nats-TTL: 3");
            s.advance(Duration.ofSeconds(2));
            s.lane().setClockBy(Duration.ofHours(hours));
            s.publish("s.1", "behind");
            s.publish("s.2", "behind", "Nats-TTL: 3");

            assertThat(s.state().messages()).isEqualTo(4);
            s.advance(Duration.ofMillis(1_250));
            assertThat(s.state().deleted()).containsExactly(2L);
            s.advance(Duration.ofSeconds(2));
            assertThat(s.state().messages()).isEqualTo(2);
            s.advance(Duration.ofSeconds(5));
            assertThat(s.state().firstSequence()).isEqualTo(3);
            s.advance(Duration.ofSeconds(2));
            assertThat(s.state().messages()).isZero();
        }
    }

    @Test
    void shouldExpireInTimeHoweverOftenTheClockIsSet() {
        try (var s = new StreamFixture(c -> c.maxAgeNanos(200 * SECOND))) {
            for (int i = 0; i < 400; i++) {
                s.lane().setClockBy(Duration.ofHours(i % 3 == 0 ? 5 : -3));
                s.publish("s.1", "x");
                s.advance(Duration.ofSeconds(1));
                assertThat(s.state().messages()).isBetween(Math.min(i, 199L), 201L);
            }
        }
    }

    @Test
    void shouldCountWhatComesFromTheFutureAsStoredAtTheStart() {
        try (var s = new StreamFixture(c -> c.maxAgeNanos(100 * SECOND).allowMsgTtl(true))) {
            s.publish("s.1", "of a wrong clock");
            s.publish("s.1", "the same", "Nats-TTL: 50");
            s.publish("s.1", "never", "Nats-TTL: never");
            s.lane().setClockBy(Duration.ofDays(-3));
            s.publish("s.2", "of the right clock");
            s.advance(Duration.ofSeconds(40));
            s.store().note(new byte[0]); // as in a restored store, which does not know the step

            s.restart();

            s.advance(Duration.ofSeconds(49));
            assertThat(s.state().messages()).isEqualTo(4);
            s.advance(Duration.ofSeconds(2));
            assertThat(s.state().deleted()).containsExactly(2L);
            s.advance(Duration.ofSeconds(10));
            assertThat(s.state().subjects())
                    .as("what is after them does not wait")
                    .containsOnlyKeys("s.1");
            assertThat(s.state().messages()).isEqualTo(2);
            s.advance(Duration.ofSeconds(40));
            assertThat(s.state().messages()).as("that never expires").isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-72, 72})
    void shouldKnowDuplicatesForTheirWindow(int hours) {
        try (var s = new StreamFixture()) {
            s.publish("s.1", "x", ID);
            s.lane().setClockBy(Duration.ofHours(hours));
            s.advance(Duration.ofSeconds(119));
            assertThat(s.publish("s.1", "x", ID)).contains("duplicate");

            s.advance(Duration.ofSeconds(1));
            assertThat(s.publish("s.1", "x", ID)).doesNotContain("duplicate");
        }
    }

    @Test
    void shouldKnowDuplicatesOfTheFuture() {
        try (var s = new StreamFixture(c -> c.retention(RetentionPolicy.LIMITS))) {
            s.publish("s.1", "x", ID);
            s.lane().setClockBy(Duration.ofDays(-3));
            s.restart();
            s.advance(Duration.ofSeconds(119));
            assertThat(s.publish("s.1", "x", ID)).contains("duplicate");

            s.advance(Duration.ofSeconds(1));
            assertThat(s.publish("s.1", "x", ID)).doesNotContain("duplicate");
        }
    }

    private static StreamFixture withSchedules() {
        return new StreamFixture(
                c -> c.allowMsgSchedules(true).allowMsgTtl(true).allowRollup(true));
    }

    private static void schedule(StreamFixture s, String name, String pattern) {
        assertThat(s.publish("s." + name, name, "Nats-Schedule: " + pattern, "Nats-Schedule-Target: s.to." + name))
                .doesNotContain("error");
    }

    private static long fired(StreamFixture s, String name) {
        return s.lane().ask(() -> {
            byte[] subject = ("s.to." + name).getBytes();
            return s.store().countOf(subject, 0, subject.length);
        });
    }

    private static void pass(StreamFixture s, int seconds) {
        for (int i = 0; i < seconds; i++) {
            s.advance(Duration.ofSeconds(1));
        }
    }

    @Test
    void shouldFireAtItsDateWhenTheClockIsSetForward() {
        try (var s = withSchedules()) {
            schedule(s, "date", "@at 2026-11-26T12:00:00Z");
            schedule(s, "interval", "@every 30s");
            pass(s, 10);
            s.lane().setClockBy(Duration.ofDays(1));

            pass(s, 2);
            assertThat(fired(s, "date")).isEqualTo(1);
            assertThat(fired(s, "interval")).isZero();
            pass(s, 20);
            assertThat(fired(s, "interval")).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGoOnFiringWhenTheClockIsSetBack(boolean restarted) {
        try (var s = withSchedules()) {
            schedule(s, "interval", "@every 30s");
            schedule(s, "minutes", "0 * * * * *");
            schedule(s, "date", "@at 2026-11-25T12:01:30Z");
            pass(s, 61);
            assertThat(fired(s, "interval")).isEqualTo(2);
            assertThat(fired(s, "minutes")).isEqualTo(1);

            s.lane().setClockBy(Duration.ofHours(-5));
            if (restarted) {
                s.restart();
            }
            pass(s, 62);

            assertThat(fired(s, "interval")).isEqualTo(4);
            assertThat(fired(s, "minutes")).isEqualTo(2);
            assertThat(fired(s, "date")).isZero();
        }
    }
}
