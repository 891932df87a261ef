package dev.natsbroker.broker.jetstream.consumer;

import static dev.natsbroker.broker.jetstream.consumer.ConsumerFixture.payloads;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A consumer with a filter is not told of other messages, which must not show. */
class IndexedConsumerTest {
    private final ConsumerFixture fixture = new ConsumerFixture(RetentionPolicy.LIMITS, stream -> stream.maxMsgs(3));

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void shouldPassOtherSubjectsInItsHeartbeat() {
        var inbox = fixture.lane.subscribe("d");
        fixture.create(c -> c.filterSubject("s.b").deliverSubject("d").idleHeartbeatNanos(1_000_000_000L));
        fixture.publishMany(2);

        fixture.advance(Duration.ofSeconds(1));

        assertThat(inbox.all().get(0).headers()).contains("Nats-Last-Stream: 2\r\n");
    }

    @Test
    void shouldDeliverEveryMatchAfterItHasRunOut() {
        var inbox = fixture.lane.subscribe("d");
        fixture.create(c -> c.filterSubject("s.b.*").deliverSubject("d"));

        for (String payload : new String[] {"x", "y"}) {
            fixture.publishMany(2);
            fixture.publish("s.b.1", payload);
        }

        assertThat(payloads(inbox.all())).containsExactly("x", "y");
    }

    @Test
    void shouldFindMessagesOfANewFilterThatArrivedWhileItWasIdle() {
        var inbox = fixture.lane.subscribe("d");
        fixture.create(c -> c.filterSubject("s.b").deliverSubject("d"));
        fixture.publish("s.b", "old");
        fixture.publishMany(2);

        filter("s.a");

        assertThat(payloads(inbox.all())).containsExactly("old", "1", "2");
    }

    @Test
    void shouldNoticeTheRemovalOfAMessagePendingUnderAnEarlierFilter() {
        fixture.create(c -> c.filterSubject("s.b"));
        fixture.publish("s.b", "old");
        fixture.next("1");
        filter("s.c");
        assertThat(info().numAckPending()).isEqualTo(1);

        fixture.publishMany(3);

        assertThat(info().numAckPending()).isZero();
    }

    private void filter(String subject) {
        Consumer consumer = fixture.consumer();
        fixture.lane.ask(() -> {
            consumer.update(consumer.config().toBuilder().filterSubject(subject).build());
            return true;
        });
    }

    private ConsumerInfo info() {
        return fixture.lane.ask(() -> fixture.consumer().info(fixture.consumer().config()));
    }
}
