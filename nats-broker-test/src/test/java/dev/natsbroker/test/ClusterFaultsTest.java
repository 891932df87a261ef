package dev.natsbroker.test;

import static dev.natsbroker.test.SlowMachine.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.natsbroker.broker.NatsBroker;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Links and servers of a cluster that fail, seen by clients that stay at their servers. */
@EmbeddedNats(servers = 3, virtualTime = true)
@Tag("full")
class ClusterFaultsTest {
    private static final Duration DELAY = Duration.ofSeconds(5);

    private final List<Connection> clients = new ArrayList<>();
    private NatsFaults faults;
    private NatsAssertions assertions;

    private record Listener(Connection client, Subscription subscription) {
        /** What its server has delivered since the last call. */
        List<String> received() throws Exception {
            client.flush(LIMIT);
            List<String> texts = new ArrayList<>();
            while (subscription.getPendingMessageCount() > 0) {
                texts.add(new String(subscription.nextMessage(LIMIT).getData(), UTF_8));
            }
            return texts;
        }
    }

    @BeforeEach
    void take(NatsFaults givenFaults, NatsAssertions givenAssertions) {
        faults = givenFaults;
        assertions = givenAssertions;
    }

    @AfterEach
    void closeClients() throws InterruptedException {
        for (Connection client : clients) {
            client.close();
        }
    }

    private Connection connect(int server) throws Exception {
        Connection client = Nats.connect(SlowMachine.options(faults.server(server))
                .noReconnect()
                .errorListener(new ErrorListener() {})
                .build());
        clients.add(client);
        return client;
    }

    private Listener listen(int server, String subject) throws Exception {
        Connection client = connect(server);
        Subscription subscription = client.subscribe(subject);
        client.flush(LIMIT);
        assertions.awaitIdle(LIMIT);
        return new Listener(client, subscription);
    }

    private void publish(int server, String text) throws Exception {
        Connection client = connect(server);
        client.publish("news", text.getBytes(UTF_8));
        client.flush(LIMIT);
        assertions.awaitIdle(LIMIT);
    }

    @Test
    void shouldKeepTwoServersApartUntilTheirLinkHeals(NatsTestClock clock) throws Exception {
        Listener second = listen(2, "news");
        Listener third = listen(3, "news");

        NatsFault cut = faults.cutLink(1, 2);
        clock.advance(Duration.ofSeconds(20)); // they try every address that they know
        publish(1, "cut");
        cut.release();
        publish(1, "healed");

        assertThat(second.received()).containsExactly("healed");
        assertThat(third.received()).containsExactly("cut", "healed");
    }

    @Test
    void shouldLetAServerThatIsCutOffServeItsOwnClients() throws Exception {
        Listener second = listen(2, "news");
        Listener third = listen(3, "news");

        faults.cutOffServer(2);
        publish(1, "outside");
        publish(2, "inside");

        assertThat(second.received()).containsExactly("inside");
        assertThat(third.received()).containsExactly("outside");
    }

    @Test
    void shouldHealALinkOnlyWithTheLastFault() throws Exception {
        Listener first = listen(1, "news");
        NatsFault cut = faults.cutLink(2, 1);

        faults.cutOffServer(2).release();
        faults.killServer(2).release();
        publish(2, "cut");
        cut.release();
        publish(2, "healed");

        assertThat(first.received()).containsExactly("healed");
    }

    @Test
    void shouldDelayEachMessageOnTheBrokersClock(NatsTestClock clock) throws Exception {
        Listener second = listen(2, "news");
        Listener third = listen(3, "news");
        NatsFault slow = faults.slowLink(1, 2, DELAY);

        publish(1, "a");
        clock.advance(DELAY.minusMillis(1));
        publish(1, "b");
        publish(1, "c");

        assertThat(third.received()).containsExactly("a", "b", "c");
        assertThat(second.received()).isEmpty();
        clock.advance(Duration.ofMillis(1));
        assertThat(second.received()).containsExactly("a");
        slow.release();
        assertThat(second.received()).containsExactly("b", "c");
    }

    @Test
    void shouldLoseWhatIsUnderWayAndStaySlow(NatsTestClock clock) throws Exception {
        Listener first = listen(1, "news");
        faults.slowLink(1, 2, DELAY);
        publish(2, "lost");

        faults.cutLink(1, 2).release();
        faults.restartServer(2);
        publish(2, "late");

        assertThat(first.received()).isEmpty();
        clock.advance(DELAY);
        assertThat(first.received()).containsExactly("late");
    }

    @Test
    void shouldJoinServersAgainThatHaveGivenUpASilentLink(NatsTestClock clock) throws Exception {
        Listener first = listen(1, "news");
        NatsFault silence = faults.slowLink(1, 2, Duration.ofHours(1));
        publish(2, "lost");

        clock.advance(Duration.ofMinutes(3));
        silence.release();
        publish(2, "healed");

        assertThat(first.received()).containsExactly("healed");
    }

    @Test
    void shouldComeBackWithPortsAndStore() throws Exception {
        assertComesBack();
    }

    private void assertComesBack() throws Exception {
        SlowMachine.addStream(connect(1), "KEPT", 1);
        int holder = faults.leaderOf("KEPT");
        NatsBroker before = faults.server(holder);
        Connection client = connect(holder == 1 ? 2 : 1);
        SlowMachine.store(client, "kept", "before-the-kill");

        faults.killServer(holder).release();
        SlowMachine.store(client, "kept", "before-the-restart");
        faults.restartServer(holder);

        assertThat(before.isRunning()).isFalse();
        assertThat(faults.server(holder).clientUri()).isEqualTo(before.clientUri());
        assertThat(faults.server(holder).clusterUri()).isEqualTo(before.clusterUri());
        JetStreamManagement streams = client.jetStreamManagement(SlowMachine.ONE_ATTEMPT);
        assertThat(SlowMachine.retry(() -> streams.getMessage("KEPT", 1)).getData())
                .asString()
                .isEqualTo("before-the-kill");
        assertThat(SlowMachine.retry(() -> streams.getMessage("KEPT", 2)).getData())
                .asString()
                .isEqualTo("before-the-restart");
    }

    @Test
    void shouldComeBackAfterAllServersWereKilled() throws Exception {
        List.of(1, 2, 3).forEach(faults::killServer);

        faults.releaseAll();

        Listener third = listen(3, "news");
        publish(1, "a");
        publish(2, "b");
        assertThat(third.received()).containsExactly("a", "b");
    }

    @Test
    void shouldNameWhatCannotBeBroken() {
        faults.slowLink(1, 3, DELAY);
        faults.killServer(2);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.cutLink(1, 1))
                .withMessage("Server 1 has no link to itself: use two different servers of 1 to 3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.cutOffServer(0))
                .withMessage("There is no server 0: use 1 to 3");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.slowLink(1, 2, Duration.ZERO))
                .withMessageEndingWith("by PT0S: use more than zero and at most PT24H");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.slowLink(3, 1, DELAY))
                .withMessageContaining("slow already");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.restartServer(2))
                .withMessageStartingWith("Server 2 is stopped already");
    }

    @Nested
    @EmbeddedNats(servers = 2, jetStream = JetStreamStore.FOLDER)
    class InRealTimeWithFiles {
        @Test
        void shouldComeBackWithPortsAndStore() throws Exception {
            assertComesBack();
        }

        @Test
        void shouldDeliverOverASlowLinkByItself() throws Exception {
            Listener second = listen(2, "news");
            faults.slowLink(1, 2, Duration.ofMillis(20));

            publish(1, "late");

            assertThat(second.subscription().nextMessage(LIMIT).getData())
                    .asString()
                    .isEqualTo("late");
        }
    }

    @Nested
    @EmbeddedNats(
            servers = 2,
            jetStream = JetStreamStore.NONE,
            config = "accounts { SYS { users: [ { user: a, password: b } ] } }, system_account: SYS, no_auth_user: a")
    class InTheSystemAccount {
        @Test
        void shouldHearOfAShutdownButNotOfAKill() throws Exception {
            Listener events = listen(1, "$SYS.SERVER.*.SHUTDOWN");

            faults.killServer(2).release();
            assertThat(events.received()).isEmpty();

            faults.restartServer(2);
            assertThat(events.received()).hasSize(1);
        }
    }

    @Nested
    @EmbeddedNats
    class WithOneServer {
        @Test
        void shouldSayHowToGetMore() {
            assertThatIllegalStateException()
                    .isThrownBy(() -> faults.cutLink(1, 2))
                    .withMessage("Cannot cut a link: there is only one server; use @EmbeddedNats(servers = 3)");
        }
    }
}
