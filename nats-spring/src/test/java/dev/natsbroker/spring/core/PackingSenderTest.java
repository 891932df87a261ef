package dev.natsbroker.spring.core;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.natsbroker.spring.BrokerFixture;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class PackingSenderTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final ReplyTags tags = ReplyTags.random();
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
        sender = new PackingSender(connection, "reply.", tags, true);
    }

    @AfterEach
    void close() {
        connections.stop();
    }

    private static StreamMessage message(String subject, int size) {
        byte[] payload = new byte[size];
        Arrays.fill(payload, (byte) size);
        return StreamMessage.of(subject, null, payload, LIMIT, Runnable::run);
    }

    private void assertReceived(long number, int size) throws InterruptedException {
        Message next = received.nextMessage(LIMIT);
        assertThat(next.getReplyTo()).isEqualTo("reply." + number + "_" + tags.of(number));
        assertThat(next.getData()).isEqualTo(message("packed", size).body());
    }

    @Test
    void shouldSendAndCountMessagesOfAllSizesInOrder() throws Exception {
        int count = 2_000;
        for (int i = 0; i < count; i++) {
            sender.sendSoon(i, message("packed", sizeOf(i)));
        }
        assertThat(sender.held()).isPositive();
        sender.flush();

        for (int i = 0; i < count; i++) {
            assertReceived(i, sizeOf(i));
        }
        assertThat(connection.getStatistics().getOutMsgs()).isGreaterThanOrEqualTo(count);
    }

    private static int sizeOf(int number) {
        return number % 500 == 100 ? 100_000 : number;
    }

    @Test
    void shouldLeaveAnInvalidSubjectToTheClientLibrary() throws Exception {
        sender.sendSoon(1, message("packed", 1));

        assertThatIllegalArgumentException().isThrownBy(() -> sender.sendSoon(2, message("two words", 1)));

        assertReceived(1, 1);
    }

    @Test
    void shouldLeaveWildcardsToTheClientLibraryWhoseStrictValidationRejectsSome() {
        sender.sendSoon(1, message("a.b*", 1));
        assertThat(sender.held()).isZero();

        sender.sendSoon(2, message("a.>.b", 1));
        assertThat(sender.held()).isZero();
    }

    @Test
    void shouldSendThePackOfAnInterruptedThread() throws Exception {
        sender.sendSoon(1, message("packed", 1));

        Thread.currentThread().interrupt();
        sender.flush();

        assertThat(Thread.interrupted()).isTrue();
        assertReceived(1, 1);
    }

    @Test
    void shouldReportEachMessageOfAPackThatWasNotSent() {
        sender.sendSoon(1, message("packed", 1));
        sender.sendSoon(2, message("packed", 1));
        connections.stop();

        sender.flush();

        assertThat(sender.takeUnsent())
                .allSatisfy(unsent -> assertThat(unsent.failureFor().apply("packed"))
                        .isInstanceOf(NatsConnectionException.class)
                        .hasMessageContaining("'packed' was not sent"))
                .map(PackingSender.Unsent::number)
                .containsExactly(1L, 2L);
    }

    @Test
    void shouldNotPackForAnotherDataPort() {
        assertThat(sender.canPack()).isTrue();
        assertThat(new PackingSender(nats.connect(), "reply.", tags, true).canPack())
                .isFalse();
    }
}
