package dev.natsbroker.broker.jetstream.consumer;

import static dev.natsbroker.broker.jetstream.consumer.ConsumerFixture.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Acks that have the names and the sequences of this consumer's messages, but are for others. */
class ForeignAckTest {
    private final ConsumerFixture fixture = new ConsumerFixture(RetentionPolicy.INTEREST, stream -> stream);

    @AfterEach
    void close() {
        fixture.close();
    }

    /** Returns the ack subjects. */
    private List<String> deliver(AckPolicy policy, int count) {
        fixture.create(consumer -> consumer.ackPolicy(policy));
        fixture.publishMany(count);
        return pull("C", count);
    }

    private List<String> pull(String consumer, int count) {
        return fixture.next(consumer, "{\"batch\":" + count + '}').all().stream()
                .map(message -> String.valueOf(message.reply()))
                .toList();
    }

    /** The subject of a message that another stream has stored a nanosecond later. */
    private static String foreign(String subject) {
        String[] tokens = subject.split("\\.");
        tokens[7] = Long.toString(Long.parseLong(tokens[7]) + 1);
        return String.join(".", tokens);
    }

    private boolean isAnswered(String subject, String ack) {
        return !fixture.ackWithReply(subject, ack).all().isEmpty();
    }

    private long stored() {
        return fixture.lane.ask(() -> fixture.stream().store().messages());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "+ACK", "+TERM", "+NXT", "+ACKS 1-2", "-NAK", "+WPI"})
    void shouldIgnoreEveryKindAlsoAfterARestart(String ack) {
        String second = deliver(AckPolicy.EXPLICIT, 2).get(1);
        fixture.publish("s.a", "new");

        assertThat(isAnswered(foreign(second), ack)).isFalse();
        fixture.restart();
        assertThat(isAnswered(foreign(second), ack)).isFalse();

        assertThat(stored()).isEqualTo(3);
        assertThat(payloads(fixture.next("1").all())).containsExactly("new");
        assertThat(isAnswered(second, "+ACKS 1-2")).isTrue();
        assertThat(stored()).isOne();
    }

    @Test
    void shouldNotExtendTheAckWait() {
        String first = deliver(AckPolicy.EXPLICIT, 1).get(0);
        fixture.advance(Duration.ofSeconds(20));

        isAnswered(foreign(first), "+WPI");
        fixture.advance(Duration.ofSeconds(11));

        assertThat(payloads(fixture.next("1").all())).containsExactly("1");
        assertThat(isAnswered(first, "+ACK")).isTrue();
        assertThat(stored()).isZero();
    }

    @Test
    void shouldConfirmOnlyItsOwnAckOfAMessageThatIsGone() {
        List<String> subjects = deliver(AckPolicy.EXPLICIT, 100);
        isAnswered(subjects.get(99), "+ACKS 1-100");

        for (String subject : List.of(subjects.get(0), subjects.get(99))) {
            assertThat(isAnswered(subject, "+ACK")).isTrue();
            assertThat(isAnswered(foreign(subject), "+ACK")).isFalse();
        }
        fixture.restart();
        assertThat(isAnswered(subjects.get(99), "+ACKS 1-100")).isTrue();
    }

    @Test
    void shouldNotTakeRangesWhoseLastMessageItCannotVerify() {
        String second = deliver(AckPolicy.EXPLICIT, 2).get(1);
        isAnswered(second, "+ACK");
        fixture.restart();

        assertThat(isAnswered(foreign(second), "+ACKS 1-2")).isFalse();
        assertThat(stored()).isOne();
    }

    @Test
    void shouldIgnoreItUnderPolicyAll() {
        String second = deliver(AckPolicy.ALL, 2).get(1);

        assertThat(isAnswered(foreign(second), "+ACK")).isFalse();
        assertThat(stored()).isEqualTo(2);
        assertThat(isAnswered(second, "+ACK")).isTrue();
        assertThat(stored()).isZero();
    }

    @Test
    void shouldNotIncludeWhatAnEarlierConsumerHasNeverDelivered() {
        fixture.create("keeper", consumer -> consumer);
        Consumer earlier =
                fixture.create(consumer -> consumer.ackPolicy(AckPolicy.ALL).filterSubject("s.b"));
        fixture.publish("s.a", "1");
        fixture.publish("s.b", "2");
        String old = pull("C", 1).get(0);
        fixture.lane.run(earlier::delete);
        Consumer later = fixture.create(consumer -> consumer.ackPolicy(AckPolicy.ALL));
        pull("C", 2);

        assertThat(isAnswered(old, "+ACK")).isFalse();
        assertThat(fixture.lane.ask(() -> later.state().pending().pendingCount()))
                .isEqualTo(2);
    }

    @Test
    void shouldTakeASubjectWithoutATime() {
        deliver(AckPolicy.EXPLICIT, 2);

        assertThat(isAnswered("$JS.ACK.S.C.1.2.2.0.0", "+ACK")).isTrue();
        assertThat(stored()).isOne();
    }
}
