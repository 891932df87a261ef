package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.awaitLatch;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.client.pull.PackedMessage;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.impl.AckType;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsJetStreamMetaData;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Messages that are stored before a listener starts reach it in a pack. */
class PacksTest {
    private static final Duration NEVER = Duration.ofHours(1);

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final List<Message> handled = new CopyOnWriteArrayList<>();

    /** Unlike those of the fixture, its connection repairs what the client library cannot read. */
    private final DefaultNatsConnectionFactory connections =
            new DefaultNatsConnectionFactory("repairing", nats::options, BrokerFixture.SETTINGS);

    @AfterEach
    void disconnect() {
        connections.destroy();
    }

    @Test
    void shouldShowAPackedMessageLikeASingleOne() throws Exception {
        // given
        fixture.createStream();
        fixture.publish("plain", "one");
        fixture.publish("plain", "");
        fixture.publish("headers", new Headers().add("Tag", "a", "b").add("Empty", ""), "two");
        publishRaw("gr\u00c3\u00bc\u00c3\u009fe", "NATS/1.0\r\n\r\n");
        publishRaw("status", "NATS/1.0 404 Not Found\r\n\r\n");
        publishRaw("broken", "NATS/1.0\r\nno colon\r\nName: \u00c3\u00a4\r\nKept: yes\r\n\r\n");
        publishRaw("x".repeat(4_050), "NATS/1.0\r\nKept: yes\r\n\r\n");
        fixture.publish("plain", "last");
        List<Message> single = new CopyOnWriteArrayList<>();

        // when
        JetStreamListenerContainer ofPacks = listen("A", 500, handled);
        JetStreamListenerContainer ofSingles = listen("B", 1, single);

        // then
        await().until(() -> handled.size() == 8 && single.size() == 8);
        assertThat(handled).hasOnlyElementsOfType(PackedMessage.class);
        assertThat(single).doesNotHaveAnyElementsOfTypes(PackedMessage.class);
        await().untilAsserted(() -> assertThat(handled.stream().map(PacksTest::viewOf))
                .containsExactlyElementsOf(
                        single.stream().map(PacksTest::viewOf).toList()));
        assertThat(handled).allSatisfy(message -> {
            assertThat(message.getConnection()).isSameAs(single.get(0).getConnection());
            assertThat(message.getSID()).isNotEmpty();
            assertThat(message.getSubscription().isActive()).isTrue();
            assertThat(message.toString()).contains(message.getReplyTo());
        });
        ofPacks.stop();
        ofSingles.stop();
    }

    private JetStreamListenerContainer listen(String consumer, int prefetch, List<Message> into) {
        JetStreamListenerContainer listener = fixture.container(
                connections,
                ConsumerSettings.builder(fixture.stream(), consumer).ackWait(NEVER),
                fixture.settings().prefetch(prefetch),
                (message, ack) -> into.add(message));
        listener.start();
        return listener;
    }

    private static List<@Nullable Object> viewOf(Message message) {
        NatsJetStreamMetaData about = message.metaData();
        return Arrays.asList(
                message.getSubject(),
                message.getReplyTo().replace("." + about.getConsumer() + ".", ".C."),
                message.hasHeaders(),
                message.getHeaders(),
                JetStreamFixture.text(message),
                message.isJetStream(),
                message.isStatusMessage(),
                message.getStatus(),
                message.consumeByteCount(),
                message.lastAck(),
                about.toString().replace("'" + about.getConsumer() + "'", "C"));
    }

    /** The client library would refuse these subjects and headers. */
    private void publishRaw(String rest, String headers) throws Exception {
        long before = storedMessages();
        URI server = URI.create(nats.url());
        try (Socket socket = new Socket(server.getHost(), server.getPort())) {
            OutputStream out = socket.getOutputStream();
            out.write(("CONNECT {\"verbose\":false,\"headers\":true}\r\nHPUB " + fixture.subject(rest) + " "
                            + headers.length() + " " + (headers.length() + 3) + "\r\n" + headers + "raw\r\n")
                    .getBytes(ISO_8859_1));
            await().until(() -> storedMessages() > before);
        }
    }

    private long storedMessages() throws Exception {
        return fixture.management()
                .getStreamInfo(fixture.stream())
                .getStreamState()
                .getMsgCount();
    }

    @Test
    void shouldTakeAnswersThroughAPackedMessageItself() throws Exception {
        // given
        fixture.createStream().publishNumbers(5);
        Subscription acks = watchAcks();

        // when
        fixture.start(fixture.consumerSettings(), fixture.settings(), (message, ack) -> {
            handled.add(message);
            switch (handled.size()) {
                case 1 -> message.ack();
                case 2 -> message.nakWithDelay(NEVER);
                case 3 -> message.term();
                case 4 -> message.ackSync(LIMIT);
                default -> message.inProgress();
            }
        });

        // then
        assertThat(next(acks, 6))
                .containsExactly(
                        "+ACK", "-NAK {\"delay\": " + NEVER.toNanos() + "}", "+TERM", "+ACK", "+WPI", "+ACKS 5");
        assertThat(handled)
                .extracting(Message::lastAck)
                .containsExactly(AckType.AckAck, AckType.AckNak, AckType.AckTerm, AckType.AckAck, AckType.AckAck);
        awaitAckPending(1);
    }

    @ParameterizedTest
    @EnumSource(
            value = AckMode.class,
            names = {"AUTO", "BATCH", "CONFIRMED", "MANUAL"})
    void shouldAcknowledgeABatchWithOneMessage(AckMode mode) throws Exception {
        // given
        fixture.createStream().publishNumbers(400);
        Subscription acks = watchAcks();

        // when
        JetStreamListenerContainer listener =
                fixture.startBatch(fixture.consumerSettings(), batchesOf(400).ackMode(mode), (messages, ack) -> {
                    if (mode == AckMode.MANUAL) {
                        ack.ack();
                    }
                });

        // then
        Message ack = acks.nextMessage(LIMIT);
        assertThat(JetStreamFixture.text(ack)).isEqualTo("+ACKS 1-400");
        assertThat(ack.getReplyTo() != null).isEqualTo(mode == AckMode.CONFIRMED);
        fixture.awaitAllAcknowledged(400);
        await().until(() -> listener.getJetStreamState().acked() == 400);
    }

    @Test
    void shouldAcknowledgeEachPackOfABatchOnItsOwn() throws Exception {
        // given
        fixture.createStream().publishNumbers(2_400);
        Subscription acks = watchAcks();

        // when
        fixture.startBatch(
                fixture.consumerSettings(), batchesOf(2_400).ackMode(AckMode.CONFIRMED), (messages, ack) -> {});

        // then
        String first = "";
        while (!first.startsWith("+ACKS ")) { // a lone message has a plain ack
            first = next(acks, 1).get(0);
        }
        assertThat(first).matches("\\+ACKS \\d+-\\d+").doesNotEndWith("-2400");
        fixture.awaitAllAcknowledged(2_400);
    }

    @Test
    void shouldSplitAnAcknowledgementThatWouldBeTooLong() throws Exception {
        // given
        fixture.createStream().publishNumbers(2_400);
        List<Integer> everyOther = new ArrayList<>();
        for (int i = 0; i < 2_400; i += 2) {
            everyOther.add(i);
        }

        // when
        fixture.startBatch(
                fixture.consumerSettings(),
                batchesOf(2_400).ackMode(AckMode.MANUAL),
                (messages, ack) -> Ack.ofSome(ack, everyOther).ack());

        // then
        awaitAckPending(1_200);
    }

    @Test
    void shouldAcknowledgeOnlyTheMessagesOfABatchThatSucceeded() throws Exception {
        // given
        fixture.createStream().publishNumbers(6);
        Subscription acks = watchAcks();

        // when
        fixture.startBatch(fixture.consumerSettings(), retryingNever(batchesOf(6)), (messages, ack) -> {
            throw new BatchFailureException(Map.of(2, new IllegalStateException("third")));
        });

        // then
        assertThat(next(acks, 3))
                .containsExactly("+ACKS 1-2", "-NAK {\"delay\": " + NEVER.toNanos() + "}", "+ACKS 4-6");
        awaitAckPending(1);
    }

    @Test
    void shouldRedeliverOnlyTheMessagesOfAPackThatFailed() throws Exception {
        // given
        fixture.createStream().publishNumbers(300);

        // when
        JetStreamListenerContainer listener = fixture.start(
                fixture.consumerSettings(),
                fixture.settings().concurrency(3).errorHandler(JetStreamFixture.quickRetries(2)),
                (message, ack) -> {
                    if (message.metaData().streamSequence() % 100 == 7
                            && message.metaData().deliveredCount() == 1) {
                        throw new IllegalStateException("once");
                    }
                    handled.add(message);
                });

        // then
        fixture.awaitAllAcknowledged(300);
        assertThat(handled).hasSize(300).extracting(JetStreamFixture::text).doesNotHaveDuplicates();
        await().until(() -> listener.getJetStreamState().acked() == 300);
        assertThat(listener.getJetStreamState().received()).isEqualTo(303);
    }

    @Test
    void shouldNotHoldAcksBackForABlockedHandler() throws Exception {
        // given
        fixture.createStream().publishNumbers(10);
        CountDownLatch release = new CountDownLatch(1);

        // when
        fixture.start(fixture.consumerSettings(), fixture.settings(), blockingAt(4, release));

        // then
        await().until(() -> fixture.consumerInfo().getAckFloor().getStreamSequence() == 3);
        release.countDown();
        fixture.awaitAllAcknowledged(10);
    }

    @Test
    void shouldAcknowledgeWhatItHandledAndReturnTheRestOfAPackWhenStopped() throws Exception {
        // given
        fixture.createStream().publishNumbers(10);
        JetStreamListenerContainer first = fixture.start(
                fixture.consumerSettings(),
                fixture.settings().shutdownTimeout(Duration.ZERO),
                blockingAt(4, new CountDownLatch(1)));
        await().until(() -> handled.size() == 4);

        // when
        first.stop();
        List<Long> later = new CopyOnWriteArrayList<>();
        fixture.start(
                fixture.consumerSettings(),
                fixture.settings(),
                (message, ack) -> later.add(message.metaData().streamSequence()));

        // then
        fixture.awaitAllAcknowledged(10);
        assertThat(later).containsExactlyInAnyOrder(4L, 5L, 6L, 7L, 8L, 9L, 10L);
    }

    private JetStreamMessageHandler blockingAt(int count, CountDownLatch release) {
        return (message, ack) -> {
            handled.add(message);
            if (handled.size() == count) {
                awaitLatch(release);
            }
        };
    }

    private ListenerSettings.Builder batchesOf(int size) {
        return fixture.settings().batchSize(size).batchWait(NEVER);
    }

    private static ListenerSettings.Builder retryingNever(ListenerSettings.Builder settings) {
        return settings.errorHandler((message, failure, attempts) -> new ErrorAction.Retry(NEVER));
    }

    private Subscription watchAcks() throws Exception {
        Subscription acks = fixture.connection().subscribe("$JS.ACK.>");
        fixture.connection().flush(LIMIT);
        return acks;
    }

    private static List<String> next(Subscription acks, int count) throws InterruptedException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            texts.add(JetStreamFixture.text(acks.nextMessage(LIMIT)));
        }
        return texts;
    }

    private void awaitAckPending(long count) {
        await().untilAsserted(() -> {
            ConsumerInfo info = fixture.consumerInfo();
            assertThat(info.getNumPending()).isZero();
            assertThat(info.getNumAckPending()).isEqualTo(count);
        });
    }
}
