package dev.natsbroker.spring.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.client.StreamLookup.Answer;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.partition.PartitionedMessage;
import dev.natsbroker.spring.partition.Partitioning;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A partition that has just been added has no subjects until it opens, so no lookup finds it. */
class ClosedPartitionTest extends QueueFixture implements MovedPublishes.Port {
    private static final Partitioning STREAM = new Partitioning("a", 2, null, List.of("o.>"));

    @Test
    void shouldSendTheMessagesOfOnePartitionInOrder() {
        // given
        publishTo(1, 3);
        noResponders(1);
        wire.clear();

        // when
        retryWithoutStreams();

        // then
        assertSent(1);
        answer(lastSent.get(1), ack("a-1", 1, offer("a.1")));
        assertSent(2, 3);
        assertThat(failed).isEmpty();
    }

    @Test
    void shouldNotDelayAnotherPartition() {
        // given
        publishTo(1, 1);
        publishTo(0, 1);
        noResponders(1);
        wire.clear();

        // when
        retryWithoutStreams();

        // then
        assertThat(wire).map(Sent::number).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void shouldLeaveAMovedMessageToItsProbeWhenALateAnswerArrives() {
        // given
        Partitioning declared = new Partitioning("a", 1, null, List.of("o.>"));
        Partitioning divided = declared.with(1, declared.history().plus(0));
        meet(false, "o");
        publish("o.1", "o.2");
        new MovedPublishes(this, queue, divided).moveTo(divided, now);

        // when
        store(1);
        noResponders(2);

        // then
        assertThat(queue.ledger().size()).isEqualTo(2);
    }

    /** Each message has its own subject. */
    private void publishTo(int partition, int count) {
        IntStream.iterate(0, key -> key + 1)
                .mapToObj(key -> "o.k" + key)
                .filter(subject -> STREAM.partitionOf(subject) == partition)
                .limit(count)
                .forEach(this::publishAddressed);
    }

    private void publishAddressed(String subject) {
        byte[] number = Integer.toString(++published).getBytes(UTF_8);
        StreamMessage given = new StreamMessage(subject, null, number, DELIVERY);
        PendingPublish publish = queue.ledger().admit(new PublishCall(given, now, null, outcome -> {}), null, true);
        queue.ledger()
                .address(publish, PartitionedMessage.of(STREAM, subject, null).applyTo(given), STREAM);
        queue.add(publish, now);
    }

    private void retryWithoutStreams() {
        queue.advance(now);
        answerLookups(subject -> Answer.NO_STREAM);
        pause();
    }

    @Override
    public boolean mayBeMoving(PendingPublish publish) {
        return true;
    }

    @Override
    public void probe(String subject, Stamp stamp, Headers headers) {}
}
