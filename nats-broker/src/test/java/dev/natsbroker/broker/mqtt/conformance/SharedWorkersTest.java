package dev.natsbroker.broker.mqtt.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static dev.natsbroker.broker.mqtt.TestConnect.clean;
import static dev.natsbroker.broker.mqtt.TestConnect.kept;
import static dev.natsbroker.broker.mqtt.TestProperty.RECEIVE_MAXIMUM;
import static dev.natsbroker.broker.mqtt.TestPublish.message;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestBytes;
import dev.natsbroker.broker.mqtt.TestPacket;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.runtime.Await;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How the members of a shared subscription divide jobs with QoS 1. */
@Tag("full")
class SharedWorkersTest extends MqttWire {

    private static final String JOBS = "$share/g/jobs";

    @Test
    void shouldAssignAJobOnlyToAWorkerWithRoom() {
        MqttTestClient slow = worker(JOBS, 1);
        publish(V5, jobs("jobs", 10));
        assertThat(slow.receive().text()).isEqualTo("0");

        assertThat(work(worker(JOBS, 1), 9)).isEqualTo(numbers(1, 10));
    }

    @BothVersions
    void shouldGiveTwentyJobsToAWorkerThatNamesNoLimit(int version) {
        MqttTestClient slow = subscriber(version, JOBS, 1);
        publish(V5, jobs("jobs", 30));
        assertThat(receive(slow, 20)).extracting(TestPacket::text).isEqualTo(numbers(0, 20));

        assertThat(work(worker(JOBS, 1), 10)).isEqualTo(numbers(20, 30));
    }

    @BothVersions
    void shouldNotRepeatAJobThatTakesLongerThanAckWait(int version) throws Exception {
        start("ack_wait: 4s");
        Connection nats = nats();
        MqttTestClient slow = subscriber(version, JOBS, 1);
        publish(V5, message("jobs", "long").qos(1));
        TestPacket job = slow.receive();
        MqttTestClient idle = subscriber(version, JOBS, 1);

        for (int second = 0; second < 12; second++) {
            advanceSeconds(1);
            assertThat(group(nats).getDelivered().getConsumerSequence()).isOne();
        }
        slow.acknowledge(job);

        assertThat(drain(slow)).isEmpty();
        assertThat(drain(idle)).isEmpty();
    }

    @Test
    void shouldNotLetOneWorkerUseUpTheGroupsMaxAckPending() {
        start("max_ack_pending: 2");
        MqttTestClient stuck = worker(JOBS, 2);
        publish(V5, jobs("jobs", 5));
        receive(stuck, 2);

        assertThat(work(worker(JOBS, 1), 3)).isEqualTo(numbers(2, 5));
    }

    @Test
    void shouldPassOnAJobWhoseRoomAnotherSubscriptionHasTaken() throws Exception {
        Connection nats = nats();
        MqttTestClient busy = subscribed(worker(JOBS, 1), "own", 1);
        publish(V5, message("own", "own").qos(1));
        assertThat(busy.receive().text()).isEqualTo("own");
        publish(V5, message("jobs", "job").qos(1));
        Await.until("the assignment", () -> group(nats).getNumAckPending() == 1);
        MqttTestClient idle = worker(JOBS, 1);

        advanceUntil("the job", () -> !idle.ping().isEmpty());

        assertThat(idle.receive().text()).isEqualTo("job");
    }

    @Test
    void shouldServeAllGroupsOfAWorker() {
        MqttTestClient worker = connect(V5, kept("worker"));
        worker.subscribe(List.of("$share/g/a", "$share/g/b"), 1, new TestBytes());
        worker.disconnect();
        publish(V5, jobs("a", 5));
        publish(V5, jobs("b", 5));

        worker = connect(V5, kept("worker").with(RECEIVE_MAXIMUM, 1));

        assertThat(work(worker, 10)).containsExactlyInAnyOrder("0", "0", "1", "1", "2", "2", "3", "3", "4", "4");
        assertThat(drain(worker)).isEmpty();
    }

    @Test
    void shouldKeepAJobAfterUnsubscribingAndPassItOnAtTheDisconnect() {
        MqttTestClient leaving = worker(JOBS, 1);
        publish(V5, jobs("jobs", 2));
        leaving.receive();
        MqttTestClient staying = worker(JOBS, 1);
        leaving.unsubscribe(JOBS);
        assertThat(work(staying, 1)).containsExactly("1");

        drop(leaving);

        assertThat(work(staying, 1)).containsExactly("0");
    }

    @Test
    void shouldSendTheSubAckBeforeTheFirstJob() {
        subscribed(connect(V5, kept("absent")), JOBS, 1).disconnect();
        publish(V5, jobs("jobs", 1));
        MqttTestClient worker = connect(V5);

        worker.send(
                TestPacket.Type.SUBSCRIBE,
                new TestBytes().u16(1).u8(0).string(JOBS).u8(1));

        assertThat(worker.next().type()).isEqualTo(TestPacket.Type.SUBACK);
        assertThat(worker.next().text()).isEqualTo("0");
    }

    @Test
    void shouldKeepADeniedJobForAWorkerThatIsBusy() throws Exception {
        start(
                "",
                "no_auth_user: free",
                "authorization { users: [{user: free, password: pw},",
                "{user: denied, password: pw, permissions: {subscribe: {deny: jobs.secret}}}] }");
        Connection nats = nats();
        MqttTestClient allowed = worker("$share/g/jobs/+", 1);
        publish(V5, jobs("jobs/secret", 2));
        TestPacket first = allowed.receive();
        MqttTestClient denied = subscribed(connect(V5, clean("").login("denied", "pw")), "$share/g/jobs/+", 1);
        advanceUntil("some refusals", () -> group(nats).getDelivered().getConsumerSequence() > 3);

        allowed.acknowledge(first);
        advanceUntil("the job", () -> !allowed.ping().isEmpty());

        assertThat(allowed.receive().text()).isEqualTo("1");
        assertThat(denied.ping()).isEmpty();
    }

    @Test
    void shouldShareWithTheQueueSubscriptionOfAnOlderServer() throws Exception {
        Connection nats = nats();
        MqttTestClient worker = worker(JOBS, 1);
        publish(V5, jobs("jobs", 2));
        assertThat(worker.receive().text()).isEqualTo("0");
        String name = group(nats).getName();

        Subscription old = nats.subscribe("$MQTT.sub." + name, name);

        assertThat(next(old).getData()).isEqualTo(bytes("1"));
    }

    @Test
    void shouldKeepTheConsumerOfAnIdleWorkerBeyondTheInactiveThreshold() throws Exception {
        start("consumer_inactive_threshold: 2s");
        Connection nats = nats();
        MqttTestClient worker = worker(JOBS, 1);

        for (int step = 0; step < 8; step++) {
            group(nats);
            advance(Duration.ofMillis(500));
        }
        publish(V5, jobs("jobs", 1));

        assertThat(work(worker, 1)).containsExactly("0");
    }

    private MqttTestClient worker(String filter, int receiveMaximum) {
        return subscribed(connect(V5, clean("").with(RECEIVE_MAXIMUM, receiveMaximum)), filter, 1);
    }

    private static TestPublish[] jobs(String topic, int count) {
        return numbers(0, count).stream()
                .map(text -> message(topic, text).qos(1))
                .toArray(TestPublish[]::new);
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private static List<String> work(MqttTestClient worker, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> worker.acknowledge(worker.receive()).text())
                .toList();
    }

    private static ConsumerInfo group(Connection nats) {
        return Await.success(
                () -> "the consumer of the group",
                () -> nats.jetStreamManagement().getConsumers("$MQTT_msgs").stream()
                        .filter(info -> info.getName().startsWith("share_"))
                        .findFirst()
                        .orElseThrow());
    }
}
