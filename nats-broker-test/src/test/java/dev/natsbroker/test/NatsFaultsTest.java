package dev.natsbroker.test;

import static dev.natsbroker.test.SlowMachine.BRIEF;
import static dev.natsbroker.test.SlowMachine.LIMIT;
import static dev.natsbroker.test.SlowMachine.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import io.nats.client.Connection;
import io.nats.client.ConnectionListener.Events;
import io.nats.client.ErrorListener;
import io.nats.client.JetStream;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamSubscription;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@EmbeddedNats(virtualTime = true)
class NatsFaultsTest {

    private static final byte[] NOTHING = {};

    private final BlockingQueue<Events> events = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> errors = new LinkedBlockingQueue<>();
    private Connection nats;

    @BeforeEach
    void connect(NatsBroker broker) throws Exception {
        nats = Nats.connect(options(broker, "shop").build());
    }

    @AfterEach
    void disconnect() throws Exception {
        nats.close();
    }

    private Options.Builder options(NatsBroker broker, String name) {
        return SlowMachine.options(broker)
                .connectionName(name)
                .reconnectWait(Duration.ofMillis(5))
                .reconnectJitter(Duration.ofMillis(1))
                .connectionListener((connection, event) -> events.add(event))
                .errorListener(new ErrorListener() {
                    @Override
                    public void errorOccurred(Connection connection, String error) {
                        errors.add(error);
                    }
                });
    }

    private void awaitEvent(Events wanted) throws InterruptedException {
        Events event = events.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        while (event != null && event != wanted) {
            event = events.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        assertThat(event).isEqualTo(wanted);
    }

    @Test
    void shouldDisconnectAllClients(NatsFaults faults) throws Exception {
        int count = faults.disconnectAll();

        assertThat(count).isEqualTo(1);
        awaitEvent(Events.DISCONNECTED);
        awaitEvent(Events.RECONNECTED);
        nats.flush(LIMIT);
    }

    @Test
    @SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
    void shouldDisconnectOneClientByItsName(NatsBroker broker, NatsFaults faults) throws Exception {
        try (Connection other =
                Nats.connect(options(broker, "stock").connectionListener(null).build())) {
            // when
            int count = faults.disconnect("shop");

            // then
            assertThat(count).isEqualTo(1);
            awaitEvent(Events.RECONNECTED);
            other.flush(LIMIT);
            assertThat(other.getStatistics().getReconnects()).isZero();
        }
    }

    @Test
    void shouldNameTheClientsThereAre(NatsFaults faults) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.disconnect("nobody"))
                .withMessageContaining("\"nobody\"")
                .withMessageContaining("[shop]");
    }

    @Test
    void shouldStopAnsweringUntilReleased(NatsBroker broker, NatsFaults faults) throws Exception {
        // given
        Subscription orders = nats.subscribe("orders");
        nats.flush(LIMIT);

        // when
        NatsFault silence = faults.stopAnswering();
        nats.publish("orders", NOTHING);

        // then
        await().until(() -> silence.hits() > 0);
        assertThatThrownBy(() ->
                        Nats.connect(options(broker, "late").maxReconnects(0).build()))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> nats.flush(BRIEF)).isInstanceOf(TimeoutException.class);
        assertThat(orders.getPendingMessageCount()).isZero();

        // when
        silence.release();

        // then
        assertThat(orders.nextMessage(LIMIT)).isNotNull();
        nats.flush(LIMIT);
    }

    @Test
    void shouldRefuseConnectionsUntilReleased(NatsBroker broker, NatsFaults faults) throws Exception {
        // given
        NatsFault away = faults.refuseConnections();
        nats.flush(LIMIT); // who is there stays

        // when
        faults.disconnectAll();

        // then
        awaitEvent(Events.DISCONNECTED);
        assertThatThrownBy(() ->
                        Nats.connect(options(broker, "late").maxReconnects(0).build()))
                .isInstanceOf(IOException.class);
        assertThat(away.hits()).isPositive();
        assertThat(nats.getStatus()).isNotEqualTo(Connection.Status.CONNECTED);

        // when
        away.release();

        // then
        awaitEvent(Events.RECONNECTED);
        nats.flush(LIMIT);
    }

    @Test
    void shouldTreatAClientAsASlowConsumer(NatsBroker broker, NatsFaults faults) throws Exception {
        long before = broker.view().clients().slowConsumers();

        faults.slowConsumer("shop");

        awaitEvent(Events.DISCONNECTED);
        assertThat(broker.view().clients().slowConsumers()).isEqualTo(before + 1);
    }

    @Test
    void shouldLoseAcknowledgementsOfAStream(NatsFaults faults) throws Exception {
        // given
        JetStreamManagement management = SlowMachine.management(nats);
        management.addStream(
                StreamConfiguration.builder().name("LOST").subjects("lost").build());
        JetStream jetStream = SlowMachine.jetStream(nats);
        PublishOptions.Builder id = PublishOptions.builder().messageId("42");

        // when
        NatsFault loss = faults.losePublishAcks("LOST", 1);

        // then
        PublishOptions impatient = id.streamTimeout(BRIEF).build();
        assertThatThrownBy(() -> jetStream.publish("lost", NOTHING, impatient)).isInstanceOf(IOException.class);
        assertThat(jetStream
                        .publish("lost", NOTHING, id.streamTimeout(LIMIT).build())
                        .isDuplicate())
                .isTrue();
        assertThat(loss.hits()).isEqualTo(1);
        assertThat(management.getStreamInfo("LOST").getStreamState().getMsgCount())
                .isEqualTo(1);
    }

    @Test
    void shouldCountEachMessageOfAnAcknowledgementForMany(NatsFaults faults) throws Exception {
        // given
        SlowMachine.management(nats)
                .addStream(StreamConfiguration.builder()
                        .name("RUNS")
                        .subjects("runs")
                        .build());
        Subscription replies = nats.subscribe("replies.*");
        NatsFault loss = faults.losePublishAcks("RUNS", 2);

        // when
        for (int number = 1; number <= 100; number++) {
            nats.publish("runs", "replies.$RUN" + number, NOTHING);
        }

        // then
        for (int number = 3; number <= 100; number++) {
            Message ack = replies.nextMessage(LIMIT);
            assertThat(ack.getSubject()).isEqualTo("replies.$RUN" + number);
            assertThat(ack.getData()).asString().isEqualTo("{\"stream\":\"RUNS\",\"seq\":" + number + '}');
        }
        assertThat(loss.hits()).isEqualTo(2);
    }

    @Test
    void shouldLoseAcknowledgementsForAConsumer(NatsFaults faults, NatsTestClock clock) throws Exception {
        // given
        SlowMachine.management(nats)
                .addStream(StreamConfiguration.builder()
                        .name("JOBS")
                        .subjects("jobs")
                        .build());
        ConsumerConfiguration worker = ConsumerConfiguration.builder()
                .durable("worker")
                .ackWait(Duration.ofMinutes(1))
                .build();
        JetStreamSubscription jobs = SlowMachine.jetStream(nats)
                .subscribe(
                        "jobs",
                        PullSubscribeOptions.builder().configuration(worker).build());
        SlowMachine.jetStream(nats).publish("jobs", NOTHING);
        Message first = jobs.fetch(1, LIMIT).get(0);

        // when
        NatsFault loss = faults.loseAcks("JOBS", "worker", 1);
        first.inProgress(); // not one of those that are lost
        first.ack();
        nats.flush(LIMIT);
        clock.advance(Duration.ofMinutes(1));

        // then
        Message again = jobs.fetch(1, LIMIT).get(0);
        assertThat(loss.hits()).isEqualTo(1);
        assertThat(again.metaData().deliveredCount()).isEqualTo(2);
        again.ackSync(LIMIT);
    }

    @Test
    void shouldLoseSomeOfManyAcknowledgementsInOneMessage(NatsFaults faults) throws Exception {
        // given
        SlowMachine.management(nats)
                .addStream(StreamConfiguration.builder()
                        .name("TASKS")
                        .subjects("tasks")
                        .build());
        ConsumerConfiguration worker = ConsumerConfiguration.builder()
                .durable("worker")
                .ackWait(Duration.ofHours(1))
                .build();
        JetStreamSubscription tasks = SlowMachine.jetStream(nats)
                .subscribe(
                        "tasks",
                        PullSubscribeOptions.builder().configuration(worker).build());
        for (int i = 0; i < 6; i++) {
            SlowMachine.jetStream(nats).publish("tasks", NOTHING);
        }
        Message last = tasks.fetch(6, LIMIT).get(5);

        // when
        NatsFault loss = faults.loseAcks("TASKS", "worker", 2);
        nats.publish(last.getReplyTo(), "+ACKS 1,3-6".getBytes(StandardCharsets.US_ASCII));
        last.ackSync(LIMIT); // follows it to the consumer

        // then
        assertThat(loss.hits()).isEqualTo(2);
        assertThat(tasks.getConsumerInfo().getNumAckPending()).as("1, 2 and 3").isEqualTo(3);
    }

    @Test
    void shouldRefuseToPublishUntilReleased(NatsFaults faults) throws Exception {
        // given
        Subscription all = nats.subscribe("refused.>");

        try (NatsFault refusal = faults.refusePublish("refused.*")) {
            // when
            nats.publish("refused.a", NOTHING);
            nats.flush(LIMIT);

            // then
            assertThat(errors.poll(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .containsIgnoringCase("Permissions Violation for Publish to \"refused.a\"");

            assertThat(refusal).hasToString("publishing to refused.* is refused");
        }
        // it is the marker, too: the refused message would come before it
        nats.publish("refused.b", NOTHING);
        assertThat(all.nextMessage(LIMIT).getSubject()).isEqualTo("refused.b");
    }

    @Test
    void shouldRefuseSubscriptionsUntilReleased(NatsFaults faults) throws Exception {
        // given
        nats.subscribe("secret");
        nats.flush(LIMIT);

        // when
        NatsFault refusal = faults.refuseSubscribe("secret");

        // then
        assertThat(errors.poll(LIMIT.toSeconds(), TimeUnit.SECONDS)).contains("secret");
        nats.subscribe("secret");
        nats.flush(LIMIT);
        assertThat(errors.poll(LIMIT.toSeconds(), TimeUnit.SECONDS))
                .containsIgnoringCase("Permissions Violation for Subscription to \"secret\"");

        // when
        refusal.release();
        Subscription allowed = nats.subscribe("secret");
        nats.publish("secret", NOTHING);

        // then
        assertThat(allowed.nextMessage(LIMIT)).isNotNull();
    }

    @Test
    void shouldSayWhatIsWrongWithAFault(NatsFaults faults) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.refusePublish("a..b"))
                .withMessageContaining("\"a..b\"");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> faults.losePublishAcks("ORDERS", 0))
                .withMessageContaining("0")
                .withMessageContaining("1 or more");
    }
}
