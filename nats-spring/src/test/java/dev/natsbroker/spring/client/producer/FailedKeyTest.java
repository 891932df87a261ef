package dev.natsbroker.spring.client.producer;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.core.DefaultNatsConnectionFactory;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.StreamMessageSpec;
import dev.natsbroker.spring.core.StreamMessageSpec.OnFailure;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.NUID;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a refused message does to the later ones with its key. */
@Tag("full")
class FailedKeyTest {
    private static final String TOO_LARGE = "x".repeat(1_000);
    private static final int MESSAGES = 100;

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final DefaultNatsConnectionFactory connections =
            new DefaultNatsConnectionFactory("test", nats::options, BrokerFixture.SETTINGS);
    private final JetStreamTemplate template = new JetStreamTemplate(connections, new PayloadConverters());
    private final String orders = NUID.nextGlobal();
    private final String audit = NUID.nextGlobal();

    record Unwritable(String name) {
        @Override
        public String name() {
            throw new IllegalStateException("not loaded");
        }
    }

    enum Use {
        JOIN,
        CALLBACK,
        IGNORE
    }

    @BeforeEach
    void createStreams() throws Exception {
        for (String name : List.of(orders, audit)) {
            nats.client()
                    .jetStreamManagement()
                    .addStream(StreamConfiguration.builder()
                            .name(name)
                            .subjects(name + ".>", "also." + name)
                            .maximumMessageSize(500)
                            .build());
        }
    }

    @AfterEach
    void close() {
        connections.stop();
    }

    private StreamMessageSpec message(String subject, @Nullable OnFailure choice, String payload) {
        StreamMessageSpec message = template.to(subject).key("Zoë").payload(payload);
        return choice == null ? message : message.onFailure(choice);
    }

    /** The fifth is refused. Half of them are published when that has happened. */
    private List<CompletableFuture<PublishAck>> publishAll(@Nullable OnFailure choice, Use use) {
        List<CompletableFuture<PublishAck>> sent = new ArrayList<>();
        for (int number = 1; number <= MESSAGES; number++) {
            CompletableFuture<PublishAck> ack = message(orders + "." + number, choice, number == 5 ? TOO_LARGE : "x")
                    .publishAsync();
            sent.add(use == Use.CALLBACK ? ack.whenComplete((stored, failure) -> {}) : ack);
            if (number == MESSAGES / 2) {
                await().until(sent.get(4)::isDone);
                if (use == Use.JOIN) {
                    assertThatThrownBy(sent.get(4)::join).hasMessageContaining("10054");
                }
            }
        }
        await().until(() -> sent.stream().allMatch(CompletableFuture::isDone));
        return sent;
    }

    private static List<Long> sequencesOf(List<CompletableFuture<PublishAck>> sent) {
        return sent.stream()
                .filter(ack -> !ack.isCompletedExceptionally())
                .map(ack -> ack.join().getSeqno())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"CONTINUE, JOIN", "CONTINUE, CALLBACK", "CONTINUE, IGNORE", ", CALLBACK"})
    void shouldFailAlone(@Nullable OnFailure choice, Use use) {
        assertThat(sequencesOf(publishAll(choice, use))).hasSize(MESSAGES - 1).isSorted();
    }

    @ParameterizedTest
    @EnumSource
    void shouldStoreNothingBehindAFailureUntilTheKeyIsResumed(Use use) {
        ManualScheduler clock = new ManualScheduler();
        connections.setScheduler(clock);
        assertThat(sequencesOf(publishAll(OnFailure.PAUSE_KEY, use))).hasSize(4);
        clock.advance(Duration.ofDays(1));
        assertThatThrownBy(message(orders + ".late", null, "x")::publish).hasMessageContaining("call resumeKey");

        template.resumeKey("Zoë");

        assertThat(message(orders + ".5", OnFailure.PAUSE_KEY, "x").publish().getSeqno())
                .isEqualTo(5);
    }

    @Test
    void shouldKeepTheOrderForAProgramThatChoosesNothingAndJoinsAfterwards() {
        connections.setScheduler(new ManualScheduler());

        assertThat(sequencesOf(publishAll(null, Use.IGNORE))).hasSize(4);

        assertThat(message(orders + ".5", null, "x").publishAsync().join().getSeqno())
                .isEqualTo(5);
    }

    @Test
    void shouldKeepItIfThatProgramHasCallbacksToo() throws Exception {
        connections.getConnection();
        nats.stop();
        CompletableFuture<Void> all = CompletableFuture.allOf(Stream.of(TOO_LARGE, "x")
                .map(payload ->
                        message(orders + ".a", null, payload).publishAsync().whenComplete((ack, failure) -> {}))
                .toArray(CompletableFuture<?>[]::new));
        nats.restart();

        assertThatThrownBy(all::join).hasMessageContaining("10054");
        assertThat(message(orders + ".a", null, "x").publish().getSeqno()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"PAUSE_KEY, true", "PAUSE_KEY, false", ", true", ", false"})
    void shouldConcernAllSubjectsOfOneStreamAndNoOther(@Nullable OnFailure choice, boolean areStreamsKnown) {
        connections.setScheduler(new ManualScheduler());
        if (areStreamsKnown) {
            List.of(orders, audit).forEach(stream -> template.publish(stream + ".first", "x"));
        }

        await().until(message(audit + ".a", choice, TOO_LARGE).publishAsync()::isDone);

        assertThat(message("also." + orders, choice, "x").publish().getStream()).isEqualTo(orders);
        assertThatThrownBy(message("also." + audit, choice, "x")::publish)
                .hasMessageContaining("an earlier message with its key");
    }

    @Test
    void shouldPauseAKeyWhoseMessageGotNoConnection() {
        connections.stop();
        assertThat(message(orders + ".a", OnFailure.PAUSE_KEY, "x").publishAsync())
                .isCompletedExceptionally();

        connections.start();

        assertThatThrownBy(message(orders + ".b", OnFailure.PAUSE_KEY, "x")::publish)
                .hasMessageContaining("call resumeKey");
    }

    @Test
    void shouldPauseAKeyWhoseMessageCannotBeConverted() {
        assertThatThrownBy(message(orders + ".a", OnFailure.PAUSE_KEY, "x").payload(new Unwritable(""))::publishAsync)
                .isInstanceOf(PayloadConversionException.class);

        assertThatThrownBy(message(orders + ".b", OnFailure.PAUSE_KEY, "x")::publish)
                .hasMessageContaining("call resumeKey");
    }

    @Test
    void shouldRefuseAChoiceWithoutEffect() {
        assertThatThrownBy(template.to(orders + ".a").onFailure(OnFailure.PAUSE_KEY)::publishAsync)
                .hasMessageContaining("give it a key");
        assertThatThrownBy(() -> template.atomicBatch()
                        .add(orders + ".a", message -> message.key("ann").onFailure(OnFailure.PAUSE_KEY)))
                .hasMessageContaining("pauses no key");
    }
}
