package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.quickRetries;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.topology.BrokerMetadata;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Either the server or the listener stores a dead letter. */
@Tag("full")
class ServerDeadLettersTest {
    private static final BrokerMetadata KEY = BrokerMetadata.DEAD_LETTER;

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private JetStreamListenerContainer startFailing(Provision provision, @Nullable String subject) {
        return fixture.start(
                fixture.consumerSettings().provision(provision),
                fixture.settings().errorHandler(quickRetries(2)).deadLetterSubject(subject),
                (message, ack) -> {
                    throw new IllegalStateException("no \"luck\"\ntoday");
                });
    }

    private @Nullable String inForce() throws Exception {
        return KEY.inForce(fixture.consumerInfo().getConsumerConfiguration().getMetadata());
    }

    private void setStreamDefault(@Nullable String subject) throws Exception {
        fixture.management()
                .updateStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .metadata(subject == null ? Map.of() : Map.of(KEY.key(), subject))
                        .build());
    }

    private void assertOneDeadLetter() throws Exception {
        fixture.publish("a", new Headers().put("Trace", "7"), "poison");
        fixture.awaitAllAcknowledged(1);
        List<Message> letters = fixture.storedDeadLetters();
        assertThat(letters).map(JetStreamFixture::text).containsExactly("poison");
        Map.of(
                        "Trace",
                        "7",
                        NatsHeaders.DEAD_LETTER_SUBJECT,
                        fixture.subject("a"),
                        NatsHeaders.DEAD_LETTER_STREAM,
                        fixture.stream(),
                        NatsHeaders.DEAD_LETTER_SEQUENCE,
                        "1",
                        NatsHeaders.DEAD_LETTER_CONSUMER,
                        fixture.consumer(),
                        NatsHeaders.DEAD_LETTER_DELIVERIES,
                        "2",
                        NatsHeaders.DEAD_LETTER_CAUSE,
                        IllegalStateException.class.getName(),
                        NatsHeaders.DEAD_LETTER_MESSAGE,
                        "no \"luck\" today")
                .forEach((name, value) -> assertThat(letters.get(0).getHeaders().get(name))
                        .as(name)
                        .containsExactly(value));
    }

    @BeforeEach
    void createStreams() throws Exception {
        fixture.createStream().createDeadLetterStream();
    }

    @Test
    void shouldUseTheServersForANewConsumer() throws Exception {
        startFailing(Provision.CREATE, fixture.deadLetters());

        assertThat(inForce()).isEqualTo(fixture.deadLetters());
        assertOneDeadLetter();
    }

    @ParameterizedTest
    @EnumSource
    void shouldChangeAnExistingConsumerOnlyByAnUpdate(Provision provision) throws Exception {
        startFailing(Provision.CREATE, null).stop();

        startFailing(provision, fixture.deadLetters());

        assertThat(inForce()).isEqualTo(provision.mayUpdate() ? fixture.deadLetters() : null);
        assertOneDeadLetter();
    }

    @Test
    void shouldUseTheStreamsDefaultWithoutASubject() throws Exception {
        setStreamDefault(fixture.deadLetters());

        startFailing(Provision.CREATE, null);

        assertOneDeadLetter();
    }

    @Test
    void shouldKnowTheStreamsDefaultOnAConsumerOfAnotherClient() throws Exception {
        setStreamDefault("elsewhere");
        fixture.management()
                .createConsumer(
                        fixture.stream(),
                        ConsumerConfiguration.builder()
                                .durable(fixture.consumer())
                                .ackWait(JetStreamFixture.ACK_WAIT)
                                .metadata(Map.of("owner", "finance"))
                                .build());

        startFailing(Provision.CREATE, fixture.deadLetters());

        assertThat(inForce()).isEqualTo(fixture.deadLetters());
        assertOneDeadLetter();
    }

    @Test
    void shouldPreferItsSubjectToTheStreamsDefault() throws Exception {
        setStreamDefault("elsewhere");
        startFailing(Provision.CREATE, null).stop();

        startFailing(Provision.CREATE, fixture.deadLetters());

        assertThat(inForce()).isEqualTo(fixture.deadLetters());
        assertOneDeadLetter();
    }

    @Test
    void shouldOptOutOfTheStreamsDefaultForASubjectWithoutAStream() throws Exception {
        setStreamDefault(fixture.deadLetters());

        startFailing(Provision.CREATE, "subscribers");

        assertThat(inForce()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFollowADefaultThatChangesWhileItRuns(boolean added) throws Exception {
        setStreamDefault(added ? null : fixture.deadLetters());
        startFailing(Provision.CREATE, null).stop();
        startFailing(Provision.CREATE, fixture.deadLetters());

        setStreamDefault(added ? fixture.deadLetters() : null);

        assertOneDeadLetter();
    }

    @Test
    void shouldPublishItsOwnIfTheServerRefusesTheKey() throws Exception {
        // given: the dead letters of the target would come back, which is a loop
        String target =
                fixture.management().getStreamNames(fixture.deadLetters()).get(0);
        fixture.management()
                .updateStream(StreamConfiguration.builder(
                                fixture.management().getStreamInfo(target).getConfiguration())
                        .metadata(Map.of(KEY.key(), fixture.subject("back")))
                        .build());

        startFailing(Provision.CREATE, fixture.deadLetters());

        assertThat(inForce()).isNull();
        assertOneDeadLetter();
    }

    @Test
    void shouldNotDeadLetterWhatIsDiscarded() throws Exception {
        JetStreamListenerContainer container = fixture.start(
                fixture.consumerSettings(),
                fixture.settings()
                        .deadLetterSubject(fixture.deadLetters())
                        .errorHandler((message, failure, attempts) -> new ErrorAction.Discard("spam")),
                (message, ack) -> {
                    throw new IllegalStateException();
                });

        fixture.publish("a", "spam");

        fixture.awaitAllAcknowledged(1);
        assertThat(fixture.deadLetterCount()).isZero();
        await().until(() -> container.getJetStreamState().terminated() == 1);
    }
}
