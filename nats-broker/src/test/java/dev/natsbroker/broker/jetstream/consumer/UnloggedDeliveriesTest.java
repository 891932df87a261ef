package dev.natsbroker.broker.jetstream.consumer;

import static dev.natsbroker.broker.jetstream.consumer.ConsumerFixture.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfigBuilder;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Acks of messages that a consumer has sent just before a crash, which has lost their deliveries. */
class UnloggedDeliveriesTest {
    @AutoClose
    private final ConsumerFixture fixture = new ConsumerFixture(RetentionPolicy.WORK_QUEUE, stream -> stream);

    /** Stores five messages, and returns the ack subjects of the first four. */
    private List<String> deliverAndCrash(UnaryOperator<ConsumerConfigBuilder> settings) {
        fixture.create(settings);
        fixture.publishMany(5);
        return pullAndCrash(4);
    }

    private List<String> pullAndCrash(int count) {
        List<byte[]> effects = fixture.journal().effects;
        int logged = effects.size();
        List<String> subjects = pull(count);
        effects.subList(logged, effects.size()).clear();
        fixture.restart();
        return subjects;
    }

    private List<String> pull(int count) {
        return fixture.next("{\"batch\":" + count + '}').all().stream()
                .map(message -> String.valueOf(message.reply()))
                .toList();
    }

    private boolean isConfirmed(String subject, String ack) {
        return !fixture.ackWithReply(subject, ack).all().isEmpty();
    }

    /** The sequences that a worker receives now, each of which must be a first delivery. */
    private List<Long> remaining() {
        return fixture.next("{\"batch\":9,\"no_wait\":true}").all().stream()
                .filter(message -> message.status().isEmpty())
                .peek(message -> assertThat(numbers(message).get(0)).isOne())
                .map(message -> numbers(message).get(1))
                .toList();
    }

    private long stored() {
        return fixture.lane.ask(() -> fixture.stream().store().messages());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "+ACK", "+TERM", "+ACKS 1"})
    void shouldRecordAndConfirmTheAck(String ack) {
        List<String> subjects = deliverAndCrash(consumer -> consumer);

        assertThat(isConfirmed(subjects.get(0), ack)).isTrue();

        assertThat(fixture.restart().state().isExtended()).isFalse();
        assertThat(remaining()).containsExactly(2L, 3L, 4L, 5L);
        assertThat(stored()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverTheMessagesBeforeItAtOnceWithAllTheirDeliveries(boolean crashesAgain) {
        List<String> subjects = deliverAndCrash(consumer -> consumer.maxDeliver(1));

        assertThat(isConfirmed(subjects.get(3), "+ACK")).isTrue();
        if (crashesAgain) {
            fixture.restart();
        }
        assertThat(isConfirmed(subjects.get(1), "+ACK")).isTrue();

        assertThat(remaining()).containsExactly(1L, 3L, 5L);
        assertThat(stored()).isEqualTo(3);
    }

    @Test
    void shouldRecordRanges() {
        List<String> subjects = deliverAndCrash(consumer -> consumer);

        assertThat(isConfirmed(subjects.get(3), "+ACKS 1,3-4")).isTrue();

        fixture.restart();
        assertThat(remaining()).containsExactly(2L, 5L);
    }

    @Test
    void shouldNotLetALaterMessageOfAKeyOvertake() {
        fixture.create(consumer -> consumer.metadata(Map.of(
                Extensions.MAX_ACK_PENDING_PER_SUBJECT,
                "[{\"filter_subject\":\"s.*\",\"wildcards\":[1],\"max_ack_pending\":1}]")));
        List.of("a", "a", "b", "b", "c").forEach(key -> fixture.publish("s." + key, ""));
        List<String> subjects = pullAndCrash(2);

        assertThat(isConfirmed(subjects.get(1), "+ACK")).isTrue();

        assertThat(remaining()).containsExactly(1L, 4L, 5L);
    }

    @ParameterizedTest
    @CsvSource({"3, true, 2", "7, false, 5", "1, false, 5"})
    void shouldIncludeEarlierMessagesUnderPolicyAllIfTheNumberProvesThem(int number, boolean isRecorded, int left) {
        String third =
                deliverAndCrash(consumer -> consumer.ackPolicy(AckPolicy.ALL)).get(2);

        assertThat(isConfirmed(withToken(third, 6, number), "+ACK")).isEqualTo(isRecorded);

        fixture.restart();
        assertThat(remaining()).hasSize(left);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_700_000_000_000_000_000L})
    void shouldIgnoreAnAckWhoseTimestampProvesNothing(long timestamp) {
        String second = deliverAndCrash(consumer -> consumer).get(1);

        assertThat(isConfirmed(withToken(second, 7, timestamp), "+ACK")).isFalse();

        assertThat(remaining()).hasSize(5);
    }

    private static String withToken(String subject, int index, long value) {
        String[] tokens = subject.split("\\.", -1);
        tokens[index] = Long.toString(value);
        return String.join(".", tokens);
    }

    @Test
    void shouldDeliverEverythingAgainAfterAReset() {
        String second = deliverAndCrash(consumer -> consumer).get(1);
        fixture.lane.run(() -> fixture.consumer().reset(0));

        assertThat(isConfirmed(second, "+ACK")).isFalse();

        assertThat(remaining()).hasSize(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotTakeTheAckOfAnEarlierConsumer(boolean hasFlowControl) {
        String second = deliverAndCrash(consumer -> consumer).get(1);
        fixture.lane.run(fixture.consumer()::delete);
        fixture.create(consumer -> hasFlowControl
                ? consumer.deliverSubject("push")
                        .flowControl(true)
                        .idleHeartbeatNanos(Duration.ofSeconds(5).toNanos())
                : consumer);

        assertThat(isConfirmed(second, "+ACK")).isFalse();

        assertThat(stored()).isEqualTo(5);
    }

    @Test
    void shouldConfirmOnlyWhenTheAckIsDurable() {
        String first = deliverAndCrash(consumer -> consumer).get(0);
        fixture.journal().durableAtOnce = false;

        assertThat(isConfirmed(first, "+ACK")).isFalse();
    }
}
