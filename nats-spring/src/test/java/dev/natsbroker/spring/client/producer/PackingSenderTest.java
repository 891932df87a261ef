package dev.natsbroker.spring.client.producer;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PackingSenderTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final SipHash key = new SipHash(1, 2);
    private DefaultNatsConnectionFactory connections;
    private Connection connection;
    private Subscription received;
    private PackingSender sender;

    @BeforeEach
    void connect() {
        connections = new DefaultNatsConnectionFactory("test", nats::options, BrokerFixture.SETTINGS);
        connections.start();
        connection = connections.getConnection();
        received = connection.subscribe("packed");
        sender = new PackingSender(connection, true);
        sender.beginConnection();
    }

    @AfterEach
    void close() {
        connections.stop();
    }

    private static StreamMessage message(String subject, int size) {
        byte[] payload = new byte[size];
        Arrays.fill(payload, (byte) size);
        return new StreamMessage(subject, null, payload, Timeouts.of(LIMIT));
    }

    private static PendingPublish pending(long number, StreamMessage message) {
        return new PendingPublish(number, new PublishCall(message, 0, null, outcome -> {}), null, true);
    }

    private void sendSoon(long number, StreamMessage message) {
        sender.sendSoon(pending(number, message), Stamp.plain(number, 0, key));
    }

    private void assertReceived(long number, int size) throws InterruptedException {
        Message next = received.nextMessage(LIMIT);
        assertThat(next.getReplyTo())
                .isEqualTo(sender.replyPrefix() + Stamp.plain(number, 0, key).text());
        assertThat(next.getData()).isEqualTo(message("packed", size).body());
    }

    @Test
    void shouldSendAndCountMessagesOfAllSizesInOrder() throws Exception {
        int count = 2_000;
        for (int i = 0; i < count; i++) {
            sendSoon(i, message("packed", sizeOf(i)));
        }
        assertThat(sender.held()).isPositive();
        sender.flush();

        for (int i = 0; i < count; i++) {
            assertReceived(i, sizeOf(i));
        }
        assertThat(connection.getStatistics().getOutMsgs()).isGreaterThanOrEqualTo(count);
        assertThat(connection.getStatistics().getOutBytes()).isGreaterThan(count * (count - 1L) / 2);
    }

    private static int sizeOf(int number) {
        return number % 500 == 100 ? 100_000 : number;
    }

    @Test
    void shouldLeaveAnInvalidSubjectToTheClientLibrary() throws Exception {
        sendSoon(1, message("packed", 1));

        sendSoon(2, message("two words", 1));

        assertThat(sender.takeUnsent())
                .singleElement()
                .extracting(PackingSender.Unsent::failure)
                .isInstanceOf(IllegalArgumentException.class);

        assertReceived(1, 1);
    }

    @Test
    void shouldLeaveWildcardsToTheClientLibraryWhoseStrictValidationRejectsSome() {
        sendSoon(1, message("a.b*", 1));
        assertThat(sender.held()).isZero();

        sendSoon(2, message("a.>.b", 1));
        assertThat(sender.held()).isZero();
    }

    @Test
    void shouldSendThePackOfAnInterruptedThread() throws Exception {
        sendSoon(1, message("packed", 1));

        Thread.currentThread().interrupt();
        sender.flush();

        assertThat(Thread.interrupted()).isTrue();
        assertReceived(1, 1);
    }

    @Test
    void shouldReportEachMessageOfAPackThatWasNotSent() {
        sendSoon(1, message("packed", 1));
        sendSoon(2, message("packed", 1));
        connections.stop();

        sender.flush();

        assertThat(sender.takeUnsent())
                .allMatch(unsent -> unsent.failure() instanceof IllegalStateException)
                .map(unsent -> unsent.publish().order())
                .containsExactly(1L, 2L);
    }

    @Test
    void shouldAddAnIdToPackedAndSingleMessagesAlike() throws Exception {
        for (Headers given : Arrays.asList(null, new Headers().put("K", "v"))) {
            PendingPublish publish = pending(1, new StreamMessage("packed", given, new byte[1], Timeouts.of(LIMIT)));
            publish.addedId("own-1");

            sender.sendSoon(publish, Stamp.plain(1, 0, key));
            sender.send(publish, Stamp.plain(1, 0, key));

            Headers expected = new Headers(given).put("Nats-Msg-Id", "own-1");
            assertThat(received.nextMessage(LIMIT).getHeaders()).isEqualTo(expected);
            assertThat(received.nextMessage(LIMIT).getHeaders()).isEqualTo(expected);
        }
    }

    @Test
    void shouldNotPackForAnotherDataPort() {
        assertThat(sender.canPack()).isTrue();
        assertThat(new PackingSender(nats.connect(), false).canPack()).isFalse();
    }
}
