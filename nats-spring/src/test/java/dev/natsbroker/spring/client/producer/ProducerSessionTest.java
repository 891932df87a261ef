package dev.natsbroker.spring.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.StreamLookup;
import dev.natsbroker.spring.client.StreamLookup.Answer;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import dev.natsbroker.spring.support.SubjectMatcher;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** With streams that check the order themselves. */
class ProducerSessionTest extends QueueFixture {
    private static final int GAP = ErrorCodes.PRODUCER_GAP;

    @BeforeEach
    void meetStreams() {
        timeouts = DELIVERY;
        meet(true, "a", "b");
    }

    @Test
    void shouldHashAsTheAuthorsOfSipHashDo() {
        SipHash key = Objects.requireNonNull(SipHash.parse(KEY_DIGITS));

        assertThat(key.of(0x0706050403020100L, 0x0f0e0d0c0b0a0908L)).isEqualTo(0x3f2acc7f57c29bdbL);
    }

    @Test
    void shouldSendOneMessageWithAnIdToOpenAndTheRestWithout() {
        publish("c.1", "c.2", "c.3");
        assertSent(1);

        answer(lastSent.get(1), ack("c", 1, offer("c")));

        assertSent(2, 3);
        assertThat(lastSent.get(1).stamp().has(Stamp.FALLBACK_ID)).isTrue();
        assertThat(lastSent.get(3).addedId()).isNull();
        assertThat(lastSent.get(3).stamp())
                .extracting(Stamp::number, Stamp::behind)
                .containsExactly(3L, 1);
        assertThat(succeeded.get(1).toString()).doesNotContain(KEY_DIGITS);
    }

    @Test
    void shouldTakeTheNewSessionOfAStreamThatWasCreatedAgainWithOtherSubjects() {
        publish("c.1", "c.2");

        answer(lastSent.get(1), ack("a", 1, offer("c")));

        assertThat(lastSent.get(2).stamp().name())
                .isEqualTo(lastSent.get(1).stamp().name());
    }

    @Test
    void shouldKeepTheSessionOfPendingMessagesWhenTheirStreamGetsAnotherSubject() {
        publish("a.1", "c.1", "c.2");

        answer(lastSent.get(2), ack("a", 3, offer("c")));

        assertThat(lastSent.get(3).stamp().name())
                .isEqualTo(lastSent.get(1).stamp().name());
    }

    @Test
    void shouldGoBackToTheMessageThatTheStreamMisses() {
        publish("a.1", "a.2", "b.1", "a.3");
        assertSent(1, 2, 3, 4);

        refuse(409, GAP, 2, 4);
        publish("a.4", "b.2");
        assertSent(6);
        pause();
        assertSent(1);
        store(1);

        assertSent(2, 4);
        assertThat(lastSent.get(1).stamp().has(Stamp.REPEAT)).isTrue();
        assertThat(lastSent.get(2).stamp().has(Stamp.REPEAT)).isFalse();
    }

    @Test
    void shouldIgnoreTheRefusalOfAnEarlierAttempt() {
        publish("a.1");
        Sent first = wire.remove();
        queue.reconnected(true, now);

        answer(first, error(400, ErrorCodes.WRONG_LAST_SEQUENCE));
        store(1);

        assertThat(succeeded).containsOnlyKeys(1);
    }

    @Test
    void shouldIgnoreAnAnswerWithoutTheTagOfItsMessage() {
        publish("a.1", "a.2");
        Stamp seen = lastSent.get(1).stamp();
        Stamp guessed = new Stamp(seen.name(), seen.number() + 1, 1, 0, 0, seen.tag());

        answer(new Sent(2, "a.2", guessed, null, false), ack("a", 9, ",\"ordered\":true"));

        assertThat(succeeded).isEmpty();
    }

    @Test
    void shouldFailOnlyTheLaterMessagesOfTheKeyOfARefusedOne() {
        publishWithKey("ann", "a.1");
        publishWithKey("ann", "a.1");
        publishWithKey("bob", "a.1");
        publishWithKey("ann", "a.1");
        assertSent(1, 2, 3, 4);

        refuse(400, ErrorCodes.WRONG_LAST_SEQUENCE, 1);
        refuse(409, GAP, 2, 3, 4);
        assertSent(3);
        store(3);

        assertThat(lastSent.get(3).stamp().behind()).isZero();
        assertFailed(1, Verdict.REFUSED, Cause.ERROR);
        assertFailed(2, Verdict.REFUSED_FOR_NOW, Cause.BEHIND_FAILURE);
        assertFailed(4, Verdict.REFUSED_FOR_NOW, Cause.BEHIND_FAILURE);
    }

    @Test
    void shouldHoldUpAKeyUntilItsFailureIsNoticed() {
        publishWithKey("ann", "a.1");
        refuse(400, ErrorCodes.WRONG_LAST_SEQUENCE, 1);

        publishWithKey("ann", "a.1");
        Objects.requireNonNull(failed.get(1).pause()).seen();
        publishWithKey("ann", "a.1");

        assertSent(1, 3);
        assertFailed(2, Verdict.REFUSED_FOR_NOW, Cause.BEHIND_FAILURE);
    }

    @Test
    void shouldFailWhatWasPendingBehindAFailureEvenIfThePauseIsOver() {
        publishWithKey("ann", "a.1");
        publishWithKey("ann", "a.2");
        refuse(400, ErrorCodes.WRONG_LAST_SEQUENCE, 1);

        Objects.requireNonNull(failed.get(1).pause()).seen();
        publishWithKey("ann", "a.1");
        refuse(409, ErrorCodes.PRODUCER_GAP, 2, 3);

        assertSent(1, 2, 3, 3);
        assertFailed(2, Verdict.REFUSED_FOR_NOW, Cause.BEHIND_FAILURE);
    }

    @Test
    void shouldTakeTwoSubjectsForOneStreamIfNobodyTells() {
        publishWithKey("ann", "y.1");
        refuse(400, ErrorCodes.WRONG_LAST_SEQUENCE, 1);

        publishWithKey("ann", "z.1");
        answerLookups(subject -> StreamLookup.Answer.UNDISCLOSED);

        assertFailed(2, Verdict.REFUSED_FOR_NOW, Cause.BEHIND_FAILURE);
    }

    @Test
    void shouldNotHoldUpAKeyForEver() {
        publishWithKey("ann", "a.1");
        refuse(400, ErrorCodes.WRONG_LAST_SEQUENCE, 1);

        pass(PausedKeys.UNSEEN_MAX);
        publishWithKey("ann", "a.1");

        assertSent(1, 2);
    }

    @Test
    void shouldOpenAgainWhenTheStreamNoLongerHonoursTheSession() {
        publish("a.1");
        answer(wire.remove(), ack("a", 1, ""));

        publish("a.2");

        assertThat(succeeded).containsOnlyKeys(1);
        assertThat(wire.remove().stamp().has(Stamp.OPEN)).isTrue();
    }

    @Test
    void shouldNotRepeatAMessageThatTheStreamCanNoLongerRecognize() {
        publish("a.1", "a.2");
        queue.reconnected(true, now);
        assertSent(1, 2, 1);

        answer(lastSent.get(1), ack("a", 1, ""));

        assertSent();
        assertFailed(2, Verdict.UNKNOWN, Cause.NO_ANSWER);
    }

    @Test
    void shouldNotLetASubjectThatTheStreamHasGivenUpHoldUpTheOthers() {
        publish("a.gone", "a.2");
        assertSent(1, 2);

        noResponders(1);
        refuse(409, GAP, 2);
        Function<String, Answer> streams = subject -> subject.equals("a.gone") ? Answer.NO_STREAM : Answer.of("a");
        answerLookups(streams);
        noResponders(1);
        queue.advance(now);
        answerLookups(streams);
        pause();

        assertThat(wire).map(Sent::number).contains(2);
    }

    @Test
    void shouldNotLetSuchASubjectHoldUpTheOthersWhenASubscriberSwallowsIt() {
        publish("a.gone");
        silence();
        pause();
        publish("a.2");
        wire.clear();

        while (hasLookups()) {
            answerLookups(subject -> subject.equals("a.gone") ? Answer.NO_STREAM : Answer.of("a"));
        }

        assertSent(2);
        assertFailed(1, Verdict.UNKNOWN, Cause.NO_ANSWER);
    }

    @Test
    void shouldLeaveOtherStreamsTheirRoomWhileOneIsUnavailable() {
        publish("a.1", "a.1");
        noResponders(1, 2);

        assertThat(queue.hasRoomFor(new StreamMessage("a.2", null, new byte[0], DELIVERY), 2, now))
                .isFalse();
        assertThat(queue.hasRoomFor(new StreamMessage("b.2", null, new byte[0], DELIVERY), 2, now))
                .isTrue();
    }

    @Test
    void shouldFailAMessageThatTheUserMayNotPublishAndGoOn() {
        publish("a.secret", "a.2");
        refuse(409, GAP, 2);
        wire.clear();

        queue.denied("a.secret", now);
        pause();

        assertSent(2);
        assertFailed(1, Verdict.REFUSED_FOR_NOW, Cause.DENIED);
    }

    @Test
    void shouldOpenAnewAfterALongRest() {
        pass(Duration.ofHours(1));

        publish("a.1");

        assertThat(wire.remove().stamp().has(Stamp.OPEN)).isTrue();
    }

    @Test
    void shouldKnowTheSubjectsOfASession() {
        List<String> filters = List.of("one", "orders.*.paid", "*.log.>", "a*.b");

        assertThat(List.of("one", "orders.ann.paid", "eu.log.a.b", "a*.b"))
                .allMatch(subject -> SubjectMatcher.anyMatches(filters, subject));
        assertThat(List.of("one.two", "on", "orders.ann", "orders.ann.paid.late", "eu.log", "ab.b"))
                .noneMatch(subject -> SubjectMatcher.anyMatches(filters, subject));
    }
}
