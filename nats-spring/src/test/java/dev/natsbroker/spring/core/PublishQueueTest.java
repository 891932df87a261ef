package dev.natsbroker.spring.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.core.Destination.Knowledge;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first letter of a subject names its stream; subjects in {@code x} have none. Messages are known by their numbers. */
class PublishQueueTest implements PublishQueue.Port {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final PublishQueue queue = new PublishQueue(this);
    private final List<StreamMessage> messages = new ArrayList<>();
    private final Queue<Long> wire = new ArrayDeque<>();
    private final Queue<Destination> lookups = new ArrayDeque<>();
    private final Map<Long, PublishAck> succeeded = new TreeMap<>();
    private final Map<Long, RuntimeException> failed = new TreeMap<>();
    private boolean isConnected = true;
    private boolean isClustered = true;
    private long now;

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

        assertSent();
        assertThat(failed.get(1L))
                .hasMessageContaining("was not stored")
                .hasMessageContaining("a later message")
                .hasCauseInstanceOf(NoRespondersException.class);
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

        assertSent(1);
    }

    @Test
    void shouldLetOtherStreamsPassOnceTheyAreKnown() {
        publish("x.1", "a.1");
        assertSent(1, 2);
        noResponders(1, 2);
        publish("a.2", "b.1", "x.1", "x.2");

        queue.advance(now);
        assertSent();
        answerLookups();

        assertSent(4, 6);
    }

    @Test
    void shouldNotLetASubjectWithoutAStreamFillTheQueue() {
        publish("x.1");
        noResponders(1);
        while (queue.hasRoomFor(messages.get(0), PublishQueue.MESSAGES_MAX)) {
            publish("x.1");
        }
        assertThat(queue.size()).isEqualTo(PublishQueue.MESSAGES_MAX);

        queue.advance(now);
        answerLookups();

        assertThat(queue.size()).isEqualTo(PublishQueue.MESSAGES_MAX / 2);
        assertThat(failed.get(2L)).hasMessageContaining("no stream has this subject");
    }

    @Test
    void shouldGiveUpAllMessagesOfASubjectAfterTwoRetriesOnASingleServer() {
        isClustered = false;
        publish("x.1", "x.1");
        assertSent(1, 2);
        noResponders(1, 2);

        for (int retry = 0; retry < 2; retry++) {
            pause();
            assertSent(1);
            noResponders(1);
        }
        pause();

        assertThat(failed).containsOnlyKeys(1L, 2L);
    }

    @Test
    void shouldWaitForTheConnectionAndThenSendOneMessageFirst() {
        isConnected = false;
        publish("a.1", "a.2");
        pause();
        isConnected = true;
        publish("a.3");
        assertSent();

        queue.advance(now);
        assertSent(1);
        store(1);

        assertSent(2, 3);
        assertThat(lookups).isEmpty();
    }

    @Test
    void shouldNeverRepeatAnUnansweredMessageNorWaitLongForIt() {
        isConnected = false;
        publish("a.1", "a.2");
        isConnected = true;
        pause();
        assertSent(1);

        pass(Duration.ofSeconds(2));
        assertSent(2);
        store(2);
        pass(TIMEOUT);

        assertSent();
        assertThat(failed.get(1L)).isInstanceOf(NatsTimeoutException.class).hasMessageContaining("may or may not");
    }

    @Test
    void shouldNotSendAMessageAfterItsTimeout() {
        isConnected = false;
        publish("a.1");
        pass(TIMEOUT);
        isConnected = true;
        pause();

        assertSent();
        assertThat(failed.get(1L)).hasMessageContaining("was not sent");
    }

    @Test
    void shouldSayAtTheEndWhichMessagesAreInDoubt() {
        publish("a.1", "a.2");
        noResponders(2);

        queue.abandon();

        assertThat(failed.get(1L)).hasMessageContaining("may or may not have been stored");
        assertThat(failed.get(2L)).hasMessageContaining("was not stored");
    }

    @Test
    void shouldFailAMessageWhosePackWasNotSent() {
        publish("a.1", "a.2");

        queue.notSent(1, IllegalStateException::new);
        store(2);

        assertThat(failed.get(1L)).hasMessage("a.1");
        assertThat(queue.size()).isZero();
    }

    @Test
    @Tag("full")
    void shouldStoreEachMessageOnceAndInOrderWhateverHappens() {
        long seed = 11;
        Random random = new Random(seed);
        Map<String, List<Long>> streams = Map.of("a", new ArrayList<>(), "b", new ArrayList<>());
        List<String> leaderless = new ArrayList<>();
        while (messages.size() < 5_000 || queue.size() > 0) {
            int event = random.nextInt(1_000);
            if (event < 300 && messages.size() < 5_000) {
                publish("aabx".charAt(random.nextInt(4)) + "." + random.nextInt(5));
            } else if (event < 900 && !wire.isEmpty()) {
                long number = wire.remove();
                String stream = streamOf(number);
                if (stream.equals("x") || leaderless.contains(stream)) {
                    noResponders(number);
                } else if (random.nextInt(100) > 0) {
                    streams.get(stream).add(number);
                    if (random.nextInt(100) > 0) {
                        store(number, streams.get(stream).size());
                    }
                }
            } else if (event >= 995) {
                String stream = random.nextBoolean() ? "a" : "b";
                if (!leaderless.remove(stream)) {
                    leaderless.add(stream);
                }
            } else if (event >= 993) {
                isConnected = random.nextInt(4) > 0;
            } else if (event >= 950) {
                pass(Duration.ofMillis(50));
            } else if (event >= 900) {
                answerLookups();
            }
        }

        assertThat(streams.values())
                .as("seed %d", seed)
                .allSatisfy(stored ->
                        assertThat(stored).hasSizeGreaterThan(500).isSorted().doesNotHaveDuplicates());
        succeeded.forEach((number, ack) -> assertThat(
                        streams.get(ack.getStream()).get((int) ack.getSeqno() - 1))
                .isEqualTo(number));
        assertThat(succeeded.size() + failed.size()).isEqualTo(messages.size());
    }

    private void publish(String... subjects) {
        for (String subject : subjects) {
            Headers headers = new Headers().put("Number", Integer.toString(messages.size() + 1));
            StreamMessage message = new StreamMessage(
                    subject,
                    headers,
                    new byte[0],
                    TIMEOUT,
                    now + TIMEOUT.toNanos(),
                    new CompletableFuture<>(),
                    Runnable::run);
            messages.add(message);
            queue.add(message, now);
        }
    }

    private void assertSent(long... numbers) {
        assertThat(wire.stream().mapToLong(Long::longValue).toArray()).containsExactly(numbers);
        wire.clear();
    }

    private void noResponders(long... numbers) {
        for (long number : numbers) {
            queue.refused(
                    number, subject -> StreamPublisher.noStream(subject, Requests.noResponders(subject, null)), now);
        }
    }

    private void store(long number) {
        store(number, 1);
    }

    private void store(long number, long sequence) {
        byte[] ack = ("{\"stream\":\"" + streamOf(number) + "\",\"seq\":" + sequence + '}').getBytes(UTF_8);
        queue.stored(number, StreamPublisher.ackOf(new NatsMessage("inbox", null, ack), ""), now);
    }

    private String streamOf(long number) {
        return messages.get((int) number - 1).subject().substring(0, 1);
    }

    private void answerLookups() {
        for (Destination asked = lookups.poll(); asked != null; asked = lookups.poll()) {
            @Nullable
            String stream =
                    asked.subject().startsWith("x") ? null : asked.subject().substring(0, 1);
            queue.resolved(asked, stream == null ? Knowledge.NO_STREAM : Knowledge.STREAM, stream, now);
        }
    }

    private void pause() {
        pass(LeaderWait.PAUSE);
    }

    private void pass(Duration time) {
        now += time.toNanos();
        queue.advance(now);
    }

    @Override
    public boolean isConnected() {
        return isConnected;
    }

    @Override
    public boolean isClustered() {
        return isClustered;
    }

    @Override
    public void send(long number, StreamMessage message) {
        wire.add(number);
    }

    @Override
    public void lookUp(Destination destination) {
        lookups.add(destination);
    }

    @Override
    public void succeed(StreamMessage message, PublishAck ack) {
        succeeded.put(numberOf(message), ack);
    }

    @Override
    public void fail(StreamMessage message, RuntimeException failure) {
        failed.put(numberOf(message), failure);
    }

    private static long numberOf(StreamMessage message) {
        return Long.parseLong(message.headers().getFirst("Number"));
    }
}
