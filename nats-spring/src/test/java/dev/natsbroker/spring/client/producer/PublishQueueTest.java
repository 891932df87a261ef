package dev.natsbroker.spring.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.StreamLookup;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With streams that offer no session, as those of nats-server. */
class PublishQueueTest extends QueueFixture {
    @RegisterExtension
    final LogCapture log = new LogCapture();

    @BeforeEach
    void meetStreams() {
        meet(false, "a", "b");
    }

    @Test
    void shouldHoldLaterMessagesUntilARefusedOneIsStored() {
        publish("a.1", "a.2");
        assertSent(1, 2);

        noResponders(1, 2);
        publish("a.3");
        pause();
        assertSent(1);
        noResponders(1);
        pause();
        assertSent(1);

        store(1);
        assertSent(2, 3);
    }

    @Test
    void shouldFailARefusedMessageThatALaterOneHasOvertaken() {
        publish("a.1", "a.2");
        assertSent(1, 2);

        noResponders(1);
        pause();
        assertSent();
        store(2);
        pause();
        answerLookups();
        pause();

        assertSent();
        assertFailed(1, Verdict.REFUSED_FOR_NOW, Cause.OVERTAKEN);
    }

    @Test
    void shouldAskWhetherUnansweredMessagesBeforeAStoredOneAreStoredToo() {
        publish("a.1", "a.1", "a.1");
        assertSent(1, 2, 3);

        store(3);
        silence();
        pause();
        answerLookups();
        pause();
        answer(wire.element(), ack("a", 1, ",\"duplicate\":true"));
        refuse(400, ErrorCodes.WRONG_LAST_MESSAGE_ID, 2);

        assertThat(wire).hasSize(2).allMatch(Sent::isProbe);
        assertThat(succeeded).containsOnlyKeys(1, 3);
        assertFailed(2, Verdict.UNKNOWN, Cause.OVERTAKEN);
    }

    @Test
    void shouldNotBeOvertakenByAnotherStream() {
        publish("a.1", "b.1");
        assertSent(1, 2);

        noResponders(1);
        store(2);
        pause();
        assertSent();
        answerLookups();
        pause();

        assertSent(1);
    }

    @Test
    void shouldLetOtherStreamsPassOnceTheyAreKnown() {
        publish("a.1", "a.2");
        assertSent(1, 2);
        noResponders(1, 2);

        publish("x.1", "b.1", "a.3", "x.1", "x.2");
        queue.advance(now);
        assertSent();
        answerLookups();

        assertSent(3, 4, 7);
    }

    @Test
    void shouldKeepTheOrderOfASubjectAndOfAKeyWhoseStreamIsNotDisclosed() {
        publish("a.1", "a.1", "a.1", "a.1");
        noResponders(1, 2, 3, 4);
        publishWithKey("ann", "a.1");
        publishWithKey("ann", "a.2");
        queue.advance(now);
        answerLookups(subject -> StreamLookup.Answer.UNDISCLOSED);
        wire.clear();

        pause();
        store(1);
        publish("a.1", "a.2");

        assertSent(1, 2, 3);
    }

    @Test
    void shouldGiveNewSubjectsOfAnUnavailableStreamNoMoreRoom() {
        publish("a.1", "a.2");
        noResponders(1, 2);
        queue.advance(now);
        answerLookups();

        assertThat(queue.hasRoomFor(new StreamMessage("a.3", null, new byte[0], DELIVERY), 2, now))
                .isFalse();
        assertThat(queue.hasRoomFor(new StreamMessage("b.3", null, new byte[0], DELIVERY), 2, now))
                .isTrue();
    }

    @Test
    void shouldTellAMistypedSubjectFromOneWhoseStreamIsInAnotherAccount() {
        timeouts = DELIVERY;
        isClustered = false;
        publish("a.mistyped", "b.imported");

        for (int attempt = 0; attempt < 10; attempt++) {
            for (Sent sent = wire.poll(); sent != null; sent = wire.poll()) {
                noResponders(sent);
            }
            queue.advance(now);
            while (hasLookups()) {
                answerLookups(subject ->
                        subject.equals("a.first") ? StreamLookup.Answer.of("a") : StreamLookup.Answer.NO_STREAM);
            }
            pause();
        }

        assertThat(failed).containsOnlyKeys(1);
    }

    @Test
    void shouldNotLetASubjectWithoutAStreamFillTheQueue() {
        publish("x.1");
        noResponders(1);
        while (queue.ledger().size() < PublishLedger.MESSAGES_MAX) {
            publish("x.1");
        }

        queue.advance(now);
        answerLookups();

        assertThat(queue.ledger().size()).isEqualTo(PublishLedger.MESSAGES_MAX / 2);
        assertFailed(2, Verdict.REFUSED_FOR_NOW, Cause.NO_RESPONDERS);
    }

    @Test
    void shouldGiveUpAllMessagesOfASubjectAfterTwoRetriesOnASingleServer() {
        isClustered = false;
        publish("x.1", "x.1");

        for (int attempt = 0; attempt < 3; attempt++) {
            assertSent(1);
            noResponders(1);
            pause();
        }

        assertThat(failed).containsOnlyKeys(1, 2);
    }

    @Test
    void shouldWaitOutTheDeliveryTimeoutOnlyForASubjectThatHasAStream() {
        timeouts = DELIVERY;
        publish("x.1", "a.1");

        while (failed.size() < 2) {
            for (Sent sent = wire.poll(); sent != null; sent = wire.poll()) {
                noResponders(sent);
            }
            pause();
            answerLookups();
            assertThat(failed.containsKey(1) || !(now > DELIVERY.withoutStream().toNanos()))
                    .isTrue();
            assertThat(!failed.containsKey(2)
                            || now > DELIVERY.total().minusSeconds(1).toNanos())
                    .isTrue();
        }

        assertFailed(2, Verdict.REFUSED_FOR_NOW, Cause.NO_RESPONDERS);
    }

    @Test
    void shouldWaitForTheConnectionAndThenSendOneMessageFirst() {
        isConnected = false;
        publish("a.1", "a.2");
        pause();
        assertSent();

        isConnected = true;
        queue.reconnected(true, now);
        publish("a.3");
        assertSent(1);
        store(1);

        assertSent(2, 3);
        assertThat(hasLookups()).isFalse();
    }

    @Test
    void shouldRepeatAnUnansweredMessageWithItsIdAndHideThatItWasADuplicate() {
        publish("a.1");
        Sent first = wire.remove();

        silence();
        pause();
        Sent second = wire.remove();
        answer(second, ack("a", 7, ",\"duplicate\":true"));

        assertThat(second.addedId()).isNotNull().isEqualTo(first.addedId());
        assertThat(succeeded.get(1))
                .extracting(PublishAck::getSeqno, PublishAck::isDuplicate)
                .containsExactly(7L, false);
    }

    @Test
    void shouldWarnOfAMessageThatTurnsOutToHaveOvertakenAnother() {
        publish("a.1", "a.2");
        queue.reconnected(true, now);

        answer(lastSent.get(1), ack("a", 8, ""));
        answer(lastSent.get(2), ack("a", 7, ",\"duplicate\":true"));

        assertThat(log.lines())
                .anyMatch(line -> line.contains("Message 7 of stream 'a' was published after message 8"));
    }

    @Test
    void shouldNotRepeatWhatASlowConnectionMayStillDeliver() {
        publish("a.1");
        assertSent(1);

        pass(StreamQueue.SILENCE);
        pass(Duration.ofSeconds(10));
        roundTrips.remove().accept(now);
        pause();

        assertSent();
    }

    @Test
    void shouldNeverRepeatAMessageThatIsTooLargeForAnId() {
        publish("a.1");
        refuse(400, ErrorCodes.MESSAGE_TOO_LARGE, 1);
        assertSent(1, 1);
        assertThat(lastSent.get(1).addedId()).isNull();

        pass(TIMEOUT.dividedBy(2));
        pass(TIMEOUT);

        assertSent();
        assertThat(roundTrips).isEmpty();
        assertFailed(1, Verdict.UNKNOWN, Cause.NO_ANSWER);
    }

    @Test
    void shouldAskWhetherItsOwnEarlierAttemptIsWhyARepeatHasTheWrongSequence() {
        publish("a.1", "a.2");
        queue.reconnected(true, now);

        refuse(400, ErrorCodes.WRONG_LAST_SEQUENCE, 1);
        answer(lastSent.get(1), ack("a", 7, ",\"duplicate\":true"));
        refuse(400, ErrorCodes.WRONG_LAST_SEQUENCE, 2);
        refuse(400, ErrorCodes.WRONG_LAST_MESSAGE_ID, 2);

        assertThat(succeeded).containsOnlyKeys(1);
        assertThat(failed.get(2).errorCode()).isEqualTo(ErrorCodes.WRONG_LAST_SEQUENCE);
    }

    @Test
    void shouldStayInDoubtWhenARepeatIsRefused() {
        publish("a.1");
        queue.reconnected(true, now);

        refuse(400, 10109, 1);

        assertFailed(1, Verdict.UNKNOWN, Cause.NO_ANSWER);
    }

    @Test
    void shouldNotWaitOutTheDeliveryTimeoutForASubjectThatOnlyASubscriberHas() {
        timeouts = DELIVERY;
        publish("x.1", "x.1");
        silence();
        queue.advance(now);
        answerLookups();

        pass(DELIVERY.withoutStream());

        assertFailed(1, Verdict.UNKNOWN, Cause.NO_ANSWER);
        assertFailed(2, Verdict.REFUSED_FOR_NOW, Cause.NO_RESPONDERS);
    }

    @Test
    void shouldSendTheMessagesOfAKeyOneAtATime() {
        publishWithKey("ann", "a.1");
        publishWithKey("bob", "a.1");
        publishWithKey("ann", "a.1");
        publishWithKey("bob", "a.1");
        assertSent(1, 2);

        refuse(400, ErrorCodes.WRONG_LAST_SEQUENCE, 1);
        store(2);

        assertSent(4);
        assertFailed(3, Verdict.REFUSED_FOR_NOW, Cause.BEHIND_FAILURE);
    }

    @Test
    void shouldNotSendAMessageAfterItsTimeout() {
        isConnected = false;
        publish("a.1");

        pass(TIMEOUT);
        isConnected = true;
        pause();

        assertSent();
        assertFailed(1, Verdict.REFUSED_FOR_NOW, Cause.NOT_SENT);
    }

    @Test
    void shouldSayAtTheEndWhichMessagesAreInDoubt() {
        publish("a.1", "a.2");
        noResponders(2);

        queue.abandon(now);

        assertFailed(1, Verdict.UNKNOWN, Cause.CONNECTION);
        assertFailed(2, Verdict.REFUSED_FOR_NOW, Cause.CONNECTION);
    }

    @Test
    void shouldSendAMessageAgainWhosePackWasNotSentAndFailAnInvalidOne() {
        publish("a.1", "a.2");
        assertSent(1, 2);
        List<PendingPublish> both = queue.ledger().toList();

        queue.notSent(both.get(0), new IllegalStateException("the queue is full"), now);
        queue.notSent(both.get(1), new IllegalArgumentException("no subject"), now);
        pause();

        assertSent(1);
        assertFailed(2, Verdict.REFUSED, Cause.INVALID);
    }
}
