package dev.natsbroker.spring.client.producer;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.NatsScheduler;
import dev.natsbroker.spring.client.ThrottledWarning;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The template on a real connection to a real server. */
@Tag("full")
class ProducerTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private DefaultNatsConnectionFactory connections;
    private JetStreamTemplate template;
    private String stream;

    @BeforeEach
    void createStream(TestInfo test) throws Exception {
        stream = test.getTestMethod().orElseThrow().getName();
        addStream();
    }

    private void addStream() throws Exception {
        nats.client()
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name(stream)
                        .subjects(stream + ".>")
                        .maximumMessageSize(500)
                        .build());
    }

    private void connect(NatsScheduler scheduler) {
        connections = new DefaultNatsConnectionFactory("test", nats::options, BrokerFixture.SETTINGS);
        connections.setScheduler(scheduler);
        connections.start();
        template = new JetStreamTemplate(connections, new PayloadConverters());
    }

    @AfterEach
    void close() {
        connections.stop();
    }

    private CompletableFuture<PublishAck> publish(int number) {
        return template.publishAsync(stream + "." + number, Integer.toString(number));
    }

    private CompletableFuture<PublishAck> publishWithKey(String key, int size) {
        return template.to(stream + ".a").key(key).payload(new byte[size]).publishAsync();
    }

    private long stored() throws Exception {
        return nats.client()
                .jetStreamManagement()
                .getStreamInfo(stream)
                .getStreamState()
                .getMsgCount();
    }

    private void publishThroughCuts(int count) throws Exception {
        List<CompletableFuture<PublishAck>> sent = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            if (number % (count / 4) == count / 8) {
                sent.get(number - count / 8).join(); // the last reconnect is over
                nats.cut(connections.getConnection());
            }
            sent.add(publish(number));
        }

        assertThat(sent.stream().mapToLong(ack -> ack.join().getSeqno()).toArray())
                .isEqualTo(LongStream.rangeClosed(1, count).toArray());
        assertThat(sent).noneMatch(ack -> ack.join().isDuplicate());
        assertThat(stored()).isEqualTo(count);
        assertThat(connections.publishCounts().repeats()).isPositive();
    }

    @Test
    void shouldStoreAllInOrderThroughCutConnections() throws Exception {
        connect(NatsScheduler.system());

        publishThroughCuts(40_000);

        for (long sequence : List.of(1L, 2L, 40_000L)) {
            assertThat(nats.client()
                            .jetStreamManagement()
                            .getMessage(stream, sequence)
                            .getHeaders()
                            .keySet())
                    .containsExactly("Content-Type");
        }
    }

    @Test
    void shouldStoreAllInOrderThroughARestart() throws Exception {
        connect(NatsScheduler.system());
        List<CompletableFuture<PublishAck>> sent = new ArrayList<>();

        IntStream.range(0, 2_000).forEach(number -> sent.add(publish(number)));
        nats.stop();
        IntStream.range(0, 1_000).forEach(number -> sent.add(publish(number)));
        nats.restart();

        assertThat(sent).map(ack -> ack.join().getSeqno()).isSorted();
        assertThat(stored()).isEqualTo(3_000);
    }

    @Test
    void shouldGoOnWithAStreamThatWasCreatedAgain() throws Exception {
        connect(NatsScheduler.system());
        IntStream.range(0, 3).forEach(number -> publish(number).join());

        nats.client().jetStreamManagement().deleteStream(stream);
        addStream();
        List<CompletableFuture<PublishAck>> sent =
                IntStream.range(0, 500).mapToObj(this::publish).toList();

        assertThat(sent).map(ack -> ack.join().getSeqno()).isSorted().endsWith(500L);
    }

    @Test
    void shouldRepeatUntilTheDeliveryTimeoutAndKeepShorterTimeouts() {
        // given
        ManualScheduler clock = new ManualScheduler();
        connect(clock);
        connections.getConnection().createDispatcher(message -> {}).subscribe("unanswered");

        // when
        CompletableFuture<PublishAck> patient = template.publishAsync("unanswered", "x");
        CompletableFuture<PublishAck> brief =
                template.to("unanswered").timeout(Duration.ofSeconds(10)).publishAsync();
        clock.advance(Duration.ofSeconds(119));

        // then
        assertThatThrownBy(brief::join).hasCauseInstanceOf(NatsTimeoutException.class);
        assertThat(patient).isNotDone();
        clock.advance(Duration.ofSeconds(1));
        assertThatThrownBy(patient::join)
                .hasCauseInstanceOf(NatsTimeoutException.class)
                .hasMessageContaining("may or may not");
    }

    @Test
    void shouldLetNoMessageOfAKeyOvertakeAFailureThatNobodyHasSeen() throws Exception {
        // given
        connect(new ManualScheduler());
        publishWithKey("ann", 1).join();

        // when
        CompletableFuture<PublishAck> refused = publishWithKey("ann", 1_000);
        CompletableFuture<PublishAck> behind = publishWithKey("ann", 1);
        publishWithKey("bob", 1).join();
        CompletableFuture<PublishAck> later = publishWithKey("ann", 1);

        // then
        assertThatThrownBy(refused::join).hasMessageContaining("10054");
        assertThat(List.of(behind, later))
                .allSatisfy(each -> assertThatThrownBy(each::join)
                        .hasCauseInstanceOf(JetStreamException.class)
                        .hasMessageContaining("an earlier message with its key has failed"));
        assertThat(publishWithKey("ann", 1).join().getSeqno()).isEqualTo(3);
        assertThat(connections.publishCounts().failures()).isEqualTo(3);
        assertThat(log.lines()).anyMatch(line -> line.contains("Later messages with its key fail too"));
    }

    @Test
    void shouldTakeOnlyAnActionThatIsToldOfFailuresForHavingSeenOne() {
        // given
        connect(new ManualScheduler());
        CompletableFuture<Void> refused = publishWithKey("ann", 1_000).thenAccept(ack -> {});
        await().until(refused::isDone);

        // when
        CompletableFuture<PublishAck> unseen = publishWithKey("ann", 1);
        await().until(unseen::isDone);
        assertThat(refused.exceptionally(failure -> null)).isDone();

        // then
        assertThat(publishWithKey("ann", 1).join().getSeqno()).isEqualTo(1);
    }

    @Test
    void shouldTakeAFailureThatEndsAllOfForSeen() throws Exception {
        connect(NatsScheduler.system());
        nats.stop();
        CompletableFuture<Void> all = CompletableFuture.allOf(publishWithKey("ann", 1_000));
        nats.restart();

        assertThatThrownBy(all::join).hasMessageContaining("10054");

        assertThat(publishWithKey("ann", 1).join().getSeqno()).isEqualTo(1);
    }

    @Test
    void shouldLogTheFailuresThatItHasWithheld() {
        ManualScheduler clock = new ManualScheduler();
        connect(clock);
        for (String key : List.of("ann", "bob", "eve")) {
            assertThatThrownBy(publishWithKey(key, 1_000)::join).hasMessageContaining("10054");
        }

        clock.advance(ThrottledWarning.INTERVAL);

        assertThat(log.lines())
                .filteredOn(line -> line.contains("has failed"))
                .hasSize(2)
                .last()
                .asString()
                .contains("2 like it");
    }

    @Test
    void shouldStoreWhatAnArrayHeldAtTheCall() throws Exception {
        connect(NatsScheduler.system());
        nats.stop();
        byte[] reused = {1};

        CompletableFuture<PublishAck> sent = template.publishAsync(stream + ".a", reused);
        reused[0] = 2;
        nats.restart();

        assertThat(nats.client()
                        .jetStreamManagement()
                        .getMessage(stream, sent.join().getSeqno())
                        .getData())
                .containsExactly(1);
    }

    /** A subscriber passes the messages on, as a service import would, and the connection is cut before it does so for the first. */
    @Test
    void shouldWarnOfARepeatThatIsLaterThanItsStreamRemembersIds() throws Exception {
        // given
        ManualScheduler clock = new ManualScheduler();
        connect(clock);
        Connection relay = nats.client();
        Subscription in = relay.subscribe("relayed");
        relay.flush(LIMIT);
        template.setDeliveryTimeout(Duration.ofHours(1));
        CompletableFuture<PublishAck> sent = template.publishAsync("relayed", "x");
        in.nextMessage(LIMIT);

        // when
        nats.cut(connections.getConnection());
        await().until(() -> connections.getConnection().getStatistics().getReconnects() > 0);
        clock.advance(Duration.ofMinutes(3));
        Message repeat = in.nextMessage(LIMIT);
        PublishAck ack = relay.jetStream().publish(stream + ".a", repeat.getHeaders(), repeat.getData());
        relay.publish(repeat.getReplyTo(), Objects.requireNonNull(ack.getJv()).serialize());

        // then
        sent.join();
        await().until(() -> log.lines().stream()
                .anyMatch(line -> line.contains("repeated after 180000 ms, and the stream remembers ids for 120000")));
    }

    @ParameterizedTest
    @CsvSource({
        "the store has failed and rejects every change until it is recovered, may or may not have been stored",
        "write 1.blk: input/output error, may or may not have been stored",
        "maximum messages exceeded, was rejected",
        "maximum messages per subject exceeded, was rejected",
        "message too large, was rejected"
    })
    void shouldTellAFailedStoreFromALimit(String description, String told) {
        connect(NatsScheduler.system());
        Connection connection = connections.getConnection();
        byte[] error =
                QueueFixture.error(503, 10077).replace("refused", description).getBytes(StandardCharsets.UTF_8);
        connection
                .createDispatcher(message -> connection.publish(message.getReplyTo(), error))
                .subscribe("failing");

        assertThatThrownBy(() -> template.publish("failing", "x"))
                .hasMessageContainingAll(told, description)
                .isInstanceOfSatisfying(
                        JetStreamException.class,
                        e -> assertThat(e.getErrorCode()).isEqualTo(10077));
    }

    @Test
    void shouldCountAndLogAPublishThatIsDroppedAsADuplicate() {
        connect(NatsScheduler.system());

        for (int i = 0; i < 3; i++) {
            template.to(stream + ".a").messageId("same").publish();
        }

        assertThat(connections.publishCounts().duplicates()).isEqualTo(2);
        assertThat(log.lines()).anyMatch(line -> line.contains("has the same Nats-Msg-Id 'same'"));
    }

    @Test
    void shouldShowASubscriberEachMessageOnceAndInTheOrderOfAllCalls() throws Exception {
        connect(NatsScheduler.system());
        Subscription all = connections.getConnection().subscribe(stream + ".*");

        IntStream.range(0, 300).forEach(this::publish);
        connections.getConnection().publish(stream + ".core", null);

        for (int number = 0; number < 300; number++) {
            assertThat(all.nextMessage(LIMIT).getSubject()).isEqualTo(stream + "." + number);
        }
        assertThat(all.nextMessage(LIMIT).getSubject()).endsWith("core");
    }
}
