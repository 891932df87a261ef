package dev.natsbroker.test;

import static dev.natsbroker.test.SlowMachine.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.natsbroker.broker.NatsBroker;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Streams with replicas in an embedded cluster whose time stands still. */
@EmbeddedNats(servers = 3, virtualTime = true)
@Tag("full")
class ClusterStreamsTest {
    private Connection client;

    @BeforeEach
    void connect(NatsBroker broker) throws Exception {
        client = Nats.connect(SlowMachine.options(broker)
                .reconnectWait(Duration.ofMillis(10))
                .maxReconnects(-1)
                .errorListener(new ErrorListener() {})
                .build());
    }

    @AfterEach
    void close() throws InterruptedException {
        client.close();
    }

    @Test
    void shouldKeepMessagesWhenAllServersAreKilled(NatsFaults faults) throws Exception {
        SlowMachine.addStream(client, "KEPT", 3);
        SlowMachine.store(client, "kept", "before");

        List.of(1, 2, 3).forEach(faults::killServer);
        faults.releaseAll();

        assertThat(SlowMachine.store(client, "kept", "after").getSeqno()).isEqualTo(2);
    }

    @Test
    void shouldNameTheNextLeader(NatsFaults faults) throws Exception {
        SlowMachine.addStream(client, "LED", 3);
        int first = faults.leaderOf("LED");

        faults.killServer(first);

        assertThat(faults.leaderOf("LED")).isNotEqualTo(first);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.leaderOf("NONE"))
                .withMessageContainingAll("There is no stream \"NONE\"", "LED");
    }

    @Test
    void shouldNotBeIdleWithoutALeader(NatsFaults faults, NatsAssertions assertions) throws Exception {
        SlowMachine.addStream(client, "WAITS", 3);
        faults.restartServer(1); // it returns knowing of the stream

        faults.killServer(2);
        faults.killServer(3);

        long end = System.nanoTime() + LIMIT.toNanos();
        Throwable busy = null;
        while (busy == null && System.nanoTime() - end < 0) { // if the first one leads, it gives up after a moment
            busy = catchThrowable(() -> assertions.awaitIdle(Duration.ofMillis(500)));
        }
        assertThat(busy).hasMessageContaining("stream WAITS");
        faults.releaseAll();
        assertions.awaitIdle(LIMIT);
    }

    @Test
    void shouldForgetMessageIdsOnTheBrokersClock(NatsTestClock clock) throws Exception {
        SlowMachine.addStream(client, "TIMED", 3);
        SlowMachine.store(client, "timed", "one");
        assertThat(SlowMachine.store(client, "timed", "one").getSeqno()).isEqualTo(1);

        clock.advance(Duration.ofMinutes(3));

        assertThat(SlowMachine.store(client, "timed", "one").getSeqno()).isEqualTo(2);
    }

    @Test
    void shouldAskForASystemAccount() {
        EmbeddedSettings settings =
                new EmbeddedSettings(0, "no_system_account: true", false, JetStreamStore.MEMORY, false, 3);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> TestAccount.open(settings, null))
                .withMessageEndingWith("set a system_account, or use jetStream = NONE");
    }
}
