package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.bytes;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.quickRetries;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import dev.natsbroker.spring.listener.jetstream.failed.FailedMessageOperations;
import dev.natsbroker.spring.listener.jetstream.failed.Selection;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.topology.PartitionProvisioning;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages fail on one instance, and the operator asks another. */
@Tag("full")
class FailedMessageOperationsTest {
    private static final String DESCRIPTION = "no bill; root cause: java.io.IOException: refused";
    private static final JetStreamErrorHandler IN_AN_HOUR = (_, _, _) -> new ErrorAction.Retry(Duration.ofHours(1));

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final List<String> done = new CopyOnWriteArrayList<>();
    private final ConsumerSettings.Builder consumer = fixture.consumerSettings();
    private final ListenerSettings.Builder settings = fixture.settings().errorHandler(quickRetries(1));
    private volatile boolean isDown = true;

    private void handle(Message message, Ack ack) {
        if (isDown) {
            throw new IllegalStateException("no bill", new IOException("refused"));
        }
        done.add(text(message));
    }

    private StreamListenerContainer start() {
        StreamListenerContainer listener = fixture.start(consumer, settings, this::handle);
        listener.failedMessages().expose();
        return listener;
    }

    /** Starts an instance, and lets it fail on the messages "0", "1" and so on. */
    private StreamListenerContainer fail(int count) throws Exception {
        StreamListenerContainer listener = start();
        fixture.publishNumbers(count);
        await().until(() -> listener.getJetStreamState().nacked() == count);
        return listener;
    }

    private FailedMessageOperations otherInstance() {
        StreamListenerContainer other = start();
        other.pause();
        return other.failedMessages();
    }

    private static Selection message(long sequence) {
        return new Selection(null, sequence);
    }

    private static List<Long> listedBy(FailedMessageOperations instance) {
        return instance.list(Selection.ALL).messages().stream()
                .map(FailedMessage::sequence)
                .toList();
    }

    private long storedCount() throws Exception {
        return fixture.management()
                .getStreamInfo(fixture.stream())
                .getStreamState()
                .getMsgCount();
    }

    @Test
    void shouldListAndRetryOneAndThenAll() throws Exception {
        fixture.createStream();
        StreamListenerContainer failing = fail(600);
        FailedMessageOperations other = otherInstance();
        assertThat(other.list(Selection.ALL).messages()).hasSize(600).first().satisfies(first -> {
            assertThat(first.subject()).isEqualTo(fixture.subject("n"));
            assertThat(first.state()).isEqualTo(FailedMessage.State.EXHAUSTED);
            assertThat(first.attempts()).isOne();
            assertThat(first.cause().root()).isEqualTo("java.io.IOException: refused");
        });
        isDown = false;

        other.retry(message(2));
        await().until(() -> done.equals(List.of("1")));
        assertThat(other.retry(Selection.ALL).messages()).hasSize(599);

        fixture.awaitAllAcknowledged(600);
        assertThat(done).hasSize(600).doesNotHaveDuplicates();
        assertThat(failing.countKept()).isZero();
    }

    @Test
    void shouldRetryOnAnInstanceThatHasGivenUpLongAgo() throws Exception {
        fixture.createStream();
        StreamListenerContainer first = fail(1);
        Duration later = Duration.ofMinutes(2);
        nats.clientTime().advance(later);
        await().until(() -> listedBy(first.failedMessages()).isEmpty());
        first.pause();
        StreamListenerContainer second = start();
        nak(1);
        await().until(() -> second.countKept() == 1);
        second.pause();
        first.resume();
        isDown = false;

        second.failedMessages().retry(Selection.ALL);

        await().until(() -> done.contains("0"));
    }

    private void nak(long sequence) {
        String subject =
                "$JS.ACK.%s.%s.1.%d.%d.0.0".formatted(fixture.stream(), fixture.consumer(), sequence, sequence);
        fixture.connection().publish(subject, bytes("-NAK"));
    }

    @Test
    void shouldNotListWhatHasSucceededElsewhere() throws Exception {
        fixture.createStream();
        StreamListenerContainer first = fail(2);
        first.pause();
        isDown = false;
        start();

        nak(2);

        await().until(() -> fixture.consumerInfo().getNumAckPending() == 1);
        assertThat(listedBy(first.failedMessages())).containsExactly(1L);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> first.failedMessages().deadLetter(message(2), "dead"))
                .withMessageContaining("no failed message with sequence 2");
    }

    @Test
    void shouldNotListTheMessagesOfAnEarlierConsumer() throws Exception {
        fixture.createStream();
        fail(1).pause();
        fixture.management().deleteConsumer(fixture.stream(), fixture.consumer());
        StreamListenerContainer next = fixture.start(consumer, settings.ackMode(AckMode.MANUAL), (_, _) -> {});
        await().until(() -> fixture.consumerInfo().getNumAckPending() == 1);

        assertThat(listedBy(next.failedMessages())).isEmpty();
    }

    @Test
    void shouldSkipOnlyForThisConsumerAndWithoutADeadLetter() throws Exception {
        fixture.createStream().createDeadLetterStream();
        settings.errorHandler(IN_AN_HOUR).deadLetterSubject(fixture.deadLetters());
        fail(2);
        FailedMessageOperations other = otherInstance();

        other.skip(message(1), false);

        assertThat(listedBy(other)).containsExactly(2L);
        assertThat(fixture.consumerInfo().getNumAckPending()).isOne();
        assertThat(storedCount()).isEqualTo(2);
        assertThat(fixture.deadLetterCount()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"WorkQueue", "Interest"})
    void shouldDeleteOnlyAfterAConfirmation(RetentionPolicy retention) throws Exception {
        fixture.management()
                .addStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .retentionPolicy(retention)
                        .build());
        StreamListenerContainer failing = fail(2);
        FailedMessageOperations other = otherInstance();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> other.skip(Selection.ALL, false))
                .withMessageContaining("a skip deletes the message");
        assertThat(storedCount()).isEqualTo(2);

        other.skip(Selection.ALL, true);
        await().until(() -> storedCount() == 0 && failing.countKept() == 0);
    }

    @Test
    void shouldEndNothingUnderTheAckPolicyAll() throws Exception {
        fixture.createStream()
                .management()
                .addOrUpdateConsumer(
                        fixture.stream(),
                        ConsumerConfiguration.builder()
                                .durable(fixture.consumer())
                                .ackPolicy(AckPolicy.All)
                                .build());
        consumer.provision(Provision.NONE);
        StreamListenerContainer failing = fail(2);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> failing.failedMessages().skip(message(2), true))
                .withMessageContaining("ack policy all");
        assertThat(fixture.consumerInfo().getNumAckPending()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMakeADeadLetterThatCanBeRedriven(boolean isByServer) throws Exception {
        fixture.createStream().createDeadLetterStream();
        String subject = isByServer ? null : fixture.deadLetters();
        if (isByServer) {
            settings.errorHandler(IN_AN_HOUR).deadLetterSubject(fixture.deadLetters());
        }
        fail(1);
        FailedMessageOperations other = otherInstance();

        other.deadLetter(message(1), subject);

        fixture.awaitAllAcknowledged(1);
        assertThat(fixture.storedDeadLetters()).singleElement().satisfies(letter -> {
            assertThat(text(letter)).isEqualTo("0");
            assertThat(letter.getHeaders().getFirst(NatsHeaders.DEAD_LETTER_MESSAGE))
                    .isEqualTo(DESCRIPTION);
        });

        isDown = false;
        other.redrive(subject, null, null);
        await().until(() -> done.contains("0"));
    }

    @Test
    void shouldKeepAMessageWhoseDeadLetterIsNotStored() throws Exception {
        fixture.createStream();
        settings.confirmTimeout(Duration.ofSeconds(2));
        FailedMessageOperations operations = fail(1).failedMessages();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> operations.deadLetter(Selection.ALL, null))
                .withMessageContaining("has no dead letter subject");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> operations.deadLetter(Selection.ALL, "$JS.API.STREAM.DELETE.X"))
                .withMessageContaining("must not begin with $");
        assertThatThrownBy(() -> operations.deadLetter(Selection.ALL, fixture.subject("back")))
                .hasMessageContaining("is among the subjects");
        assertThatThrownBy(() -> operations.deadLetter(Selection.ALL, "nowhere"))
                .isInstanceOf(NatsException.class)
                .hasMessageContainingAll("Stopped after 0 of 1", "nowhere");

        assertThat(listedBy(operations)).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNameTheRootCauseInTheListenersDeadLetters(boolean isByServer) throws Exception {
        fixture.createStream();
        fixture.management()
                .addStream(StreamConfiguration.builder()
                        .name("D" + fixture.stream())
                        .subjects(fixture.deadLetters() + ".>")
                        .build());
        settings.deadLetterSubject(fixture.deadLetters() + (isByServer ? ".all" : ".{subject}"));
        start();

        fixture.publish("a", "bad");

        fixture.awaitAllAcknowledged(1);
        assertThat(fixture.management()
                        .getMessage("D" + fixture.stream(), 1)
                        .getHeaders()
                        .getFirst(NatsHeaders.DEAD_LETTER_MESSAGE))
                .isEqualTo(DESCRIPTION);
    }

    @Test
    void shouldTellPartitionsApart() throws Exception {
        Partitioning stream = new Partitioning(fixture.stream(), 2, "customer", List.of(fixture.subject("{customer}")));
        new PartitionProvisioning(fixture.connection(), JetStreamOptions.defaultOptions(), Provision.CREATE)
                .provision(stream.declare(fixture.streamConfiguration()), stream);
        StreamListenerContainer failing = start();
        for (int key = 0; key < 10; key++) {
            String subject = stream.prefixOf(stream.partitionOf("k" + key)) + fixture.subject("k" + key);
            fixture.connection().jetStream().publish(subject, bytes("x"));
        }
        await().until(() -> failing.countKept() == 10);
        FailedMessageOperations other = otherInstance();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> other.skip(message(1), false))
                .withMessageContaining(stream.streams().toString());
        other.skip(new Selection(stream.streamOf(1), 1L), false);

        assertThat(other.list(Selection.ALL).messages())
                .hasSize(9)
                .filteredOn(each -> each.sequence() == 1)
                .extracting(FailedMessage::stream)
                .containsExactly(stream.streamOf(0));
    }

    @Test
    void shouldIgnoreAnAnswerWithTheAckSubjectOfAnotherConsumer() throws Exception {
        fixture.createStream();
        StreamListenerContainer failing = fail(1);
        String subjects = FailedMessageOperations.subjectsOf(fixture.stream(), fixture.consumer());
        fixture.connection()
                .createDispatcher(answer -> {
                    String changed = text(answer)
                            .replace("\"deliveries\":1", "\"deliveries\":9")
                            .replace(fixture.consumer(), "other");
                    if (!changed.equals(text(answer))) {
                        fixture.connection().publish(answer.getSubject(), bytes(changed));
                    }
                })
                .subscribe(subjects);
        fixture.connection().flush(Duration.ofMinutes(1));

        otherInstance().skip(message(1), false);

        fixture.awaitAllAcknowledged(1);
        await().until(() -> failing.countKept() == 0);
    }
}
