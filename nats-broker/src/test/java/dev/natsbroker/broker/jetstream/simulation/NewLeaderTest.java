package dev.natsbroker.broker.jetstream.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.simulation.SimulatedClient.Heard;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.Seeds;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/** Followers have stores and no streams: a new leader has to rebuild the timers and the state of each feature from them. */
@ParameterizedClass
@MethodSource("seedsAndChanges")
@Tag("full")
class NewLeaderTest {

    enum Change {
        STEP_DOWN,
        /** The new leader has nothing but its files. */
        POWER_CUT_OF_ALL
    }

    private static final long SECOND = 1_000_000_000L;

    private final ClusterSimulation cluster;
    private final World world;
    private final SimulatedClient client;
    private final Change change;
    private final List<Heard> heard = new ArrayList<>();

    NewLeaderTest(long seed, Change change) {
        this.cluster = new ClusterSimulation(seed, List.of(3));
        this.world = cluster.world;
        this.client = cluster.client;
        this.change = change;
    }

    /** A parameterized class cannot also be {@code @Seeded}: JUnit would not cross the two. */
    static Stream<Arguments> seedsAndChanges() {
        return Seeds.sweep(761, 1)
                .boxed()
                .flatMap(seed -> Stream.of(Change.values()).map(change -> Arguments.of(seed, change)));
    }

    @BeforeEach
    void startServers() {
        world.clockErrorAtStart = Duration.ZERO;
        cluster.found();
    }

    @AfterEach
    void expectNoFaults() {
        assertThat(world.faults).isEmpty();
    }

    private void createStream(String settings) {
        client.insist(
                "STREAM.CREATE.s", "{'name':'s','subjects':['s.>'],'num_replicas':3" + settings + "}", any -> true);
    }

    private void createConsumer(String settings) {
        client.insist(
                "CONSUMER.CREATE.s.c",
                "{'stream_name':'s','config':{'name':'c','ack_policy':'explicit'" + settings + "}}",
                any -> true);
    }

    private JsonNode publish(String subject, String body, String... headers) {
        return client.gather(subject, answers -> client.ask(subject, List.of(headers), body, answers), any -> true)
                .get(0)
                .json();
    }

    private JsonNode info() {
        return client.insist("STREAM.INFO.s", "", info -> info.path("cluster").has("leader"));
    }

    private int messages() {
        return info().at("/state/messages").asInt();
    }

    private JsonNode consumerInfo() {
        return client.insist("CONSUMER.INFO.s.c", "", any -> true);
    }

    private String leader() {
        return info().at("/cluster/leader").asString();
    }

    private Instant now() {
        return world.servers.get("S1").now();
    }

    private void runUntil(Instant start, int seconds) {
        assertThat(now()).isBefore(start.plusSeconds(seconds));
        world.runFor(Duration.between(now(), start.plusSeconds(seconds)));
    }

    /** The messages that a pull gets within a moment. */
    private List<Heard> pull(String more) {
        List<Heard> answers = new ArrayList<>();
        client.ask(
                "$JS.API.CONSUMER.MSG.NEXT.s.c",
                List.of(),
                "{'batch':10,'expires':500000000" + more + "}",
                answers::add);
        world.runFor(Duration.ofSeconds(1));
        return answers.stream().filter(answer -> !answer.reply().isEmpty()).toList();
    }

    private void acknowledge(Heard message) {
        client.gather(message.reply(), "+ACK", any -> true);
    }

    private void changeLeader() {
        world.runFor(Duration.ofMillis(200));
        String old = leader();
        if (change == Change.POWER_CUT_OF_ALL) {
            List<SimulatedServer> servers = List.copyOf(world.servers.values());
            servers.forEach(SimulatedServer::kill);
            servers.stream().filter(server -> !server.name.equals(old)).forEach(this::restart);
        }
        for (int i = 0; leader().equals(old); i++) {
            assertThat(i).as("requests to step down").isLessThan(20);
            client.order("STREAM.LEADER.STEPDOWN.s", "");
            world.runFor(Duration.ofSeconds(1));
        }
    }

    private void restart(SimulatedServer server) {
        cluster.start(server.name, server.disk.image(true));
    }

    /** A push consumer waits for a subscription to its very subject. */
    private void subscribe(String subject) {
        for (SimulatedServer server : world.servers.values()) {
            server.account
                    .interest()
                    .add(new Subscription(
                            (message, subscription, batch) -> true,
                            subject.getBytes(StandardCharsets.UTF_8),
                            null,
                            new byte[] {'2'}));
        }
    }

    @Test
    void shouldPushWhatIsNewAndWhatIsNotAcknowledged() {
        String inbox = client.inbox("", heard::add);
        subscribe(inbox);
        createStream("");
        createConsumer(",'durable_name':'c','deliver_subject':'" + inbox + "','ack_wait':" + 20 * SECOND
                + ",'idle_heartbeat':" + 5 * SECOND);
        publish("s.a", "acknowledged");
        publish("s.a", "open");
        world.runFor(Duration.ofSeconds(1));
        acknowledge(heard.get(0));
        Instant start = now();

        changeLeader();
        if (change == Change.POWER_CUT_OF_ALL) {
            subscribe(inbox);
        }
        publish("s.a", "new");
        runUntil(start, 20);

        assertThat(heard)
                .filteredOn(message -> !message.hasStatus(100))
                .extracting(Heard::payload)
                .containsExactly("acknowledged", "open", "new", "open");
        assertThat(heard).anyMatch(message -> message.hasStatus(100));
    }

    @Test
    void shouldFireAScheduleOnceAndOnTime() {
        createStream(",'allow_msg_schedules':true");
        Instant start = now();
        publish("s.early", "", "Nats-Schedule: @at " + start.plusSeconds(1), "Nats-Schedule-Target: s.fired");
        publish("s.late", "", "Nats-Schedule: @at " + start.plusSeconds(20), "Nats-Schedule-Target: s.fired");
        runUntil(start, 2);

        changeLeader();

        runUntil(start, 19);
        assertThat(messagesOn("s.fired")).isOne();
        runUntil(start, 21);
        assertThat(messagesOn("s.fired")).isEqualTo(2);
        assertThat(messages()).isEqualTo(2);
    }

    @Test
    void shouldKeepTheBeatOfARepeatingSchedule() {
        createStream(",'allow_msg_schedules':true");
        Instant start = now();
        publish("s.beat", "", "Nats-Schedule: @every 15s", "Nats-Schedule-Target: s.fired");
        runUntil(start, 17);

        changeLeader();

        runUntil(start, 28);
        assertThat(messagesOn("s.fired")).isOne();
        runUntil(start, 32);
        assertThat(messagesOn("s.fired")).isEqualTo(2);
    }

    private int messagesOn(String subject) {
        return client.insist("STREAM.INFO.s", "{'subjects_filter':'>'}", any -> true)
                .at("/state/subjects/" + subject)
                .asInt(0);
    }

    @Test
    void shouldCountOn() {
        createStream(",'allow_msg_counter':true");
        publish("s.a", "", "Nats-Incr: +40");

        changeLeader();

        assertThat(publish("s.a", "", "Nats-Incr: +2").path("val").asString()).isEqualTo("42");
    }

    @Test
    void shouldContinueAFastBatch() {
        createStream(",'allow_batched':true");
        publishFast("b.1.fail.1.0");
        publishFast("b.1.fail.2.1");
        assertThat(heard.get(heard.size() - 1).json().path("seq").asInt()).isEqualTo(2);

        changeLeader();

        assertThat(publishFast("b.1.fail.3.2").toString())
                .isEqualTo("{\"stream\":\"s\",\"seq\":3,\"batch\":\"b\",\"count\":3}");
    }

    private JsonNode publishFast(String step) {
        client.publish("s.a", client.inbox("." + step + ".$FI", heard::add), "");
        world.runFor(Duration.ofSeconds(1));
        return heard.get(heard.size() - 1).json();
    }

    @Test
    void shouldStoreNothingOfAnOpenAtomicBatch() {
        createStream(",'allow_atomic':true");
        client.gather(
                "the first",
                answers -> client.ask("s.a", List.of("Nats-Batch-Id: b", "Nats-Batch-Sequence: 1"), "", answers),
                any -> true);

        changeLeader();

        JsonNode end = publish("s.a", "", "Nats-Batch-Id: b", "Nats-Batch-Sequence: 2", "Nats-Batch-Commit: 1");
        assertThat(end.at("/error/err_code").asInt()).isEqualTo(10176);
        assertThat(messages()).isZero();
    }

    @Test
    void shouldRepublishEachMessageOnce() {
        createStream(",'republish':{'src':'s.a','dest':'" + client.inbox("", heard::add) + "'}");
        publish("s.a", "before");

        changeLeader();
        publish("s.a", "after");
        world.runFor(Duration.ofSeconds(1));

        assertThat(heard).extracting(Heard::payload).containsExactly("before", "after");
        assertThat(heard.get(1).headers()).contains("Nats-Last-Sequence: 1");
    }

    /** As with nats-server, a pin ends with its leader. */
    @Test
    void shouldPinOneClientAgain() {
        createStream("");
        createConsumer(",'durable_name':'c','priority_groups':['g'],'priority_policy':'pinned_client'");
        publish("s.a", "before");
        Heard before = pull(",'group':'g'").get(0);

        changeLeader();
        publish("s.a", "after");

        assertThat(consumerInfo().at("/priority_groups/0").has("pinned_client_id"))
                .isFalse();
        Heard after = pull(",'group':'g'").get(0);
        String pin = consumerInfo().at("/priority_groups/0/pinned_client_id").asString();
        assertThat(after.headers()).contains("Nats-Pin-Id: " + pin).isNotEqualTo(before.headers());
        publish("s.a", "only for the pinned");
        assertThat(pull(",'group':'g'")).isEmpty();
        assertThat(pull(",'group':'g','id':'" + pin + "'")).hasSize(1);
    }

    @Test
    void shouldKnowTheBacklogForAnOverflowGroup() {
        createStream("");
        createConsumer(",'durable_name':'c','priority_groups':['g'],'priority_policy':'overflow'");
        publish("s.a", "one");
        publish("s.a", "two");

        changeLeader();

        assertThat(pull(",'group':'g','min_pending':3")).isEmpty();
        assertThat(pull(",'group':'g','min_pending':2")).isNotEmpty();
    }

    @Test
    void shouldEndAPauseOnTime() {
        createStream("");
        createConsumer(",'durable_name':'c'");
        publish("s.a", "held");
        Instant start = now();
        client.insist("CONSUMER.PAUSE.s.c", "{'pause_until':'" + start.plusSeconds(20) + "'}", any -> true);

        changeLeader();
        client.ask("$JS.API.CONSUMER.MSG.NEXT.s.c", List.of(), "{'batch':1}", heard::add);

        runUntil(start, 19);
        assertThat(heard).isEmpty();
        runUntil(start, 21);
        assertThat(heard).extracting(Heard::payload).containsExactly("held");
    }

    @Test
    void shouldCountDeliveriesUpToTheirLimit() {
        createStream("");
        createConsumer(",'durable_name':'c','max_deliver':3,'ack_wait':" + 900_000_000);
        publish("s.a", "never acknowledged");
        heard.addAll(pull(""));
        heard.addAll(pull(""));

        changeLeader();
        for (int i = 0; i < 3; i++) {
            heard.addAll(pull(""));
        }

        assertThat(heard).extracting(message -> message.reply().split("\\.")[4]).containsExactly("1", "2", "3");
        assertThat(consumerInfo().path("num_ack_pending").asInt()).isZero();
    }

    @Test
    void shouldKeepTheDelayOfANegativeAcknowledgement() {
        createStream("");
        createConsumer(",'durable_name':'c','ack_wait':" + 5 * SECOND);
        publish("s.a", "later");
        Heard first = pull("").get(0);
        Instant start = now();
        client.gather(first.reply(), "-NAK {'delay':" + 20 * SECOND + "}", any -> true);

        changeLeader();

        runUntil(start, 18);
        assertThat(pull("")).isEmpty();
        runUntil(start, 21);
        assertThat(pull("")).hasSize(1);
    }

    @Test
    void shouldDeleteAConsumerThatStaysInactive() {
        createStream("");
        createConsumer(",'inactive_threshold':" + 20 * SECOND);

        changeLeader();

        assertThat(info().at("/state/consumer_count").asInt()).isOne();
        world.runFor(Duration.ofSeconds(25));
        assertThat(info().at("/state/consumer_count").asInt()).isZero();
    }

    @Test
    void shouldExpireMessagesOnTime() {
        createStream(",'allow_msg_ttl':true,'max_age':" + 30 * SECOND);
        Instant start = now();
        publish("s.a", "by its age");
        publish("s.b", "by its own time", "Nats-TTL: 20s");

        changeLeader();

        runUntil(start, 19);
        assertThat(messages()).isEqualTo(2);
        runUntil(start, 22);
        assertThat(messages()).isOne();
        runUntil(start, 32);
        assertThat(messages()).isZero();
    }

    @Test
    void shouldReadAndWriteCompressedMessages() {
        createStream(",'compression':'s2'");
        String text = "again and ".repeat(500);
        publish("s.a", text);

        changeLeader();
        publish("s.a", text);

        for (int sequence = 1; sequence <= 2; sequence++) {
            JsonNode found = client.insist("STREAM.MSG.GET.s", "{'seq':" + sequence + "}", any -> true);
            assertThat(Base64.getDecoder().decode(found.at("/message/data").asString()))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo(text);
        }
    }
}
