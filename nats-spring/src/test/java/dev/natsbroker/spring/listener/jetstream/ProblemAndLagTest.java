package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.api.DeliverPolicy;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a listener says about itself when it does not keep up or cannot consume. */
class ProblemAndLagTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final CountDownLatch release = new CountDownLatch(1);

    @AfterEach
    void release() {
        nats.goOn();
        release.countDown();
    }

    private JetStreamListenerContainer start(ConsumerSettings.Builder consumer) {
        return fixture.start(consumer, fixture.settings().prefetch(2), (message, ack) -> release.await());
    }

    private static void awaitProblem(JetStreamListenerContainer listener, String text) {
        await().untilAsserted(() -> assertThat(listener.getProblem()).contains(text));
    }

    private static void awaitLag(JetStreamListenerContainer listener, long lag) {
        await().untilAsserted(() -> assertThat(listener.getSnapshot().lag()).isEqualTo(lag));
    }

    @Test
    void shouldHaveAProblemWhileItsStreamIsMissingUnlessItIsPausedOrStopped() throws Exception {
        JetStreamListenerContainer listener = start(fixture.consumerSettings());
        assertThat(listener.getProblem()).contains("does not exist");
        assertThat(listener.getSnapshot().lag()).isNull();

        fixture.createStream();
        await().until(() -> listener.getProblem() == null);
        await().until(() -> fixture.consumerInfo().getNumWaiting() > 0);

        fixture.management().deleteStream(fixture.stream());
        awaitProblem(listener, "does not exist");

        listener.pause();
        assertThat(listener.getProblem()).isNull();
        listener.resume();
        awaitProblem(listener, "does not exist");
        listener.stop();
        assertThat(listener.getProblem()).isNull();
    }

    @Test
    void shouldSayWhyItCouldNotStart() throws Exception {
        fixture.createStream();

        JetStreamListenerContainer listener = fixture.start(
                fixture.consumerSettings().provision(Provision.VALIDATE),
                fixture.settings().startupFailurePolicy(StartupFailurePolicy.CONTINUE),
                (message, ack) -> {});

        assertThat(listener.getProblem()).contains("could not be started", fixture.consumer());
    }

    @Test
    void shouldHaveAProblemWhileItsHandlerHangs() throws Exception {
        fixture.createStream().publishNumbers(1);
        JetStreamListenerContainer listener = start(fixture.consumerSettings().ackWait(Duration.ofMillis(600)));

        listener.setHangThreshold(Duration.ofHours(1));
        nats.clientTime().advanceThrough(Duration.ofMinutes(10), () -> awaitProblem(listener, "has not returned"));

        release.countDown();
        await().until(() -> listener.getProblem() == null);
    }

    @ParameterizedTest
    @EnumSource(DeliveryMode.class)
    @Tag("full")
    void shouldCountWhatWaitsWhileItsHandlerHangsAndWhileItIsStopped(DeliveryMode mode) throws Exception {
        fixture.createStream().publish("a", "before its start");
        JetStreamListenerContainer listener = start(fixture.consumerSettings()
                .mode(mode)
                .deliverPolicy(DeliverPolicy.New)
                .filterSubjects(fixture.subject("a"), fixture.subject("n")));
        fixture.publish("other", "not for it");
        Instant before = Instant.now();
        fixture.publishNumbers(5);

        awaitLag(listener, 5);
        await().untilAsserted(() -> assertThat(listener.getSnapshot().lagAge())
                .isPositive()
                .isLessThan(Duration.between(before, Instant.now()).plusMillis(1)));

        release.countDown();
        await().until(() -> listener.getJetStreamState().received() == 5
                && listener.getJetStreamState().inFlight() == 0);
        listener.stop();
        fixture.publishNumbers(3);
        awaitLag(listener, 3);
        await().untilAsserted(() -> assertThat(listener.getSnapshot().lagAge()).isPositive());
    }

    @Test
    @Tag("full")
    void shouldNotKnowItsLagWhileTheServerDoesNotAnswer() throws Exception {
        fixture.createStream();
        JetStreamListenerContainer listener = start(fixture.consumerSettings());
        awaitLag(listener, 0);
        await().until(() -> Duration.ZERO.equals(listener.getSnapshot().lagAge()));

        nats.beSilent();

        await().until(() -> listener.getSnapshot().lag() == null);
        assertThat(listener.getSnapshot().lagAge()).isNull();
    }
}
