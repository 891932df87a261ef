package dev.natsbroker.broker.mqtt.durability;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.durability.RestartableServer.Ending;
import dev.natsbroker.broker.mqtt.store.MqttCounters.Event;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The limits of an account's kept sessions and their filters. */
@Tag("full")
class SessionLimitsTest {
    private static final int QUOTA_EXCEEDED = 0x97;
    private static final int SERVER_UNAVAILABLE = 3;

    private final RestartableServer server = RestartableServer.onManualClock(1);

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldRefuseOnlyNewKeptSessionsAtTheLimit() {
        server.mqtt("max_sessions: 2").start();
        server.newSession(kept("a")).disconnect();
        server.newSession(kept("b")).disconnect();

        assertThat(server.open(V5).connect(kept("c")).code()).isEqualTo(QUOTA_EXCEEDED);
        assertThat(server.open(V3).connect(kept("c")).code()).isEqualTo(SERVER_UNAVAILABLE);

        assertThat(server.warnings()).hasSize(2).allMatch(line -> line.contains("raise mqtt max_sessions"));
        assertThat(count(Event.SESSION_REFUSED)).isEqualTo(2);
        assertThat(server.newSession(clean("c")).subscribe("a", 1)).isOne();
        server.resumeSession("a");
        server.newSession(clean("b"));
        server.newSession(kept("d"));
    }

    @Test
    void shouldCountTheStoredSessionsAndFiltersAfterARestart() {
        server.start().subscriber("a", "a", 0).disconnect();
        MqttTestClient large = server.newSession(kept("large"));
        large.subscribe(IntStream.range(0, 40).mapToObj(i -> "f/" + i).toList(), 1, new TestBytes());
        large.disconnect();

        server.mqtt("max_sessions: 1, max_session_filters: 41").restart(Ending.STOP);

        MqttTestClient small = server.resumeSession("a");
        server.advanceUntil("the count", () -> {
            small.unsubscribe("b");
            return small.subscribe("b", 0) == QUOTA_EXCEEDED;
        });
        assertThat(server.open(V5).connect(kept("c")).code()).isEqualTo(QUOTA_EXCEEDED);
        assertThat(server.resumeSession("large").subscribe("f/1", 1)).isOne();
    }

    @Test
    void shouldNoticeThatAnOperatorHasPurgedTheSessions() {
        server.mqtt("max_sessions: 1").start();
        server.newSession(kept("a")).disconnect();

        server.api("STREAM.PURGE.$MQTT_sess", "");

        server.advanceUntil("room", () -> {
            server.advance(Duration.ofSeconds(2));
            return server.open(V5).connect(kept("b")).code() == 0;
        });
    }

    @Test
    void shouldLimitTheNewSessionsOfAMinute() {
        server.mqtt("max_new_sessions_per_minute: 1").start();
        MqttTestClient first = server.newSession(kept("a"));

        assertThat(server.open(V5).connect(kept("b")).code()).isEqualTo(QUOTA_EXCEEDED);

        assertThat(server.warnings()).singleElement().asString().contains("raise mqtt max_new_sessions_per_minute");
        first.disconnect();
        server.resumeSession("a");
        server.advance(Duration.ofMinutes(1));
        server.newSession(kept("b"));
    }

    @Test
    void shouldRefuseOnlyNewFiltersOfKeptSessionsAtTheLimit() {
        server.mqtt("max_session_filters: 3").start();
        MqttTestClient first = server.subscriber("first", "a", 1);
        MqttTestClient second = server.subscriber("second", "a", 1);

        List<Integer> codes = second.subscribe(List.of("b", "c", "a", "d"), 1, new TestBytes())
                .codes();

        assertThat(codes).containsExactly(1, QUOTA_EXCEEDED, 1, QUOTA_EXCEEDED);
        assertThat(server.warnings()).hasSize(2).allMatch(line -> line.contains("raise mqtt max_session_filters"));
        assertThat(count(Event.FILTER_REFUSED)).isEqualTo(2);
        assertThat(server.newSession(clean("")).subscribe("c", 1)).isOne();
        first.unsubscribe("a");
        assertThat(second.subscribe("c", 1)).isOne();
    }

    private long count(Event event) {
        return MqttFigures.count(server.broker(), event);
    }
}
