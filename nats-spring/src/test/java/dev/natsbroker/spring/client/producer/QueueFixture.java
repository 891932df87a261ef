package dev.natsbroker.spring.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.client.Retries;
import dev.natsbroker.spring.client.StreamLookup.Answer;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.NatsMessage;
import io.nats.client.support.JsonValue;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose server the test plays. The first letter of a subject names its stream; subjects in {@code x} have none. Messages are known by
 * their numbers, from 1.
 */
abstract class QueueFixture implements PublishQueue.Port {
    static final Duration TIMEOUT = Duration.ofSeconds(20);
    static final Timeouts BOUNDED = Timeouts.of(TIMEOUT);
    static final Timeouts DELIVERY = Timeouts.ofDelivery(Duration.ofMinutes(2), Duration.ofSeconds(5));
    static final String KEY_DIGITS = "000102030405060708090a0b0c0d0e0f";

    /** One attempt, as a server sees it. */
    record Sent(
            int number,
            String subject,
            Stamp stamp,
            @Nullable String addedId,
            boolean isProbe) {
        String stream() {
            return subject.substring(0, 1);
        }
    }

    private record Lookup(String subject, ObjLongConsumer<Answer> then) {}

    final PublishQueue queue = new PublishQueue(this, new SipHash(1, 2));
    final Queue<Sent> wire = new ArrayDeque<>();
    final Map<Integer, Sent> lastSent = new HashMap<>();
    final Map<Integer, PublishAck> succeeded = new TreeMap<>();
    final Map<Integer, PublishFailure> failed = new TreeMap<>();
    final Queue<LongConsumer> roundTrips = new ArrayDeque<>();
    private final Queue<Lookup> lookups = new ArrayDeque<>();

    private final KeyPolicy untilSeen = new KeyPolicy.Fixed(new PausedKeys(), KeyPolicy.Pause.UNTIL_SEEN);
    Timeouts timeouts = BOUNDED;
    boolean isConnected = true;
    boolean isClustered = true;
    long now;
    int published;

    /** Lets each stream acknowledge a first message, with or without a session, and starts the numbers again. */
    void meet(boolean withSessions, String... streams) {
        for (String stream : streams) {
            publish(stream + ".first");
            answer(wire.remove(), ack(stream, 1, withSessions ? offer(stream) : ""));
        }
        published = 0;
        succeeded.clear();
    }

    static String offer(String stream) {
        return ",\"ordered\":true,\"producer\":{\"key\":\"" + KEY_DIGITS + "\",\"subjects\":[\"" + stream + ".>\"]}";
    }

    void publish(String... subjects) {
        for (String subject : subjects) {
            publishWithKey(null, subject);
        }
    }

    void publishWithKey(@Nullable String key, String subject) {
        byte[] number = Integer.toString(++published).getBytes(UTF_8);
        PublishCall call = new PublishCall(
                new StreamMessage(subject, null, number, timeouts), now, null, untilSeen, outcome -> {});
        KeyChain chain = key == null ? null : queue.ledger().chains().findOrStart(key);
        queue.add(queue.ledger().admit(call, chain, true), now);
    }

    void assertSent(Integer... numbers) {
        assertThat(wire).map(Sent::number).containsExactly(numbers);
        wire.clear();
    }

    void store(int... numbers) {
        for (int number : numbers) {
            Sent sent = lastSent.get(number);
            boolean hasSession =
                    sent.stamp().name() != Stamp.NO_SESSION && !sent.stamp().has(Stamp.OPEN);
            answer(sent, ack(sent.stream(), number, hasSession ? ",\"ordered\":true" : ""));
        }
    }

    void noResponders(int... numbers) {
        for (int number : numbers) {
            noResponders(lastSent.get(number));
        }
    }

    void noResponders(Sent sent) {
        queue.answered(sent.stamp(), new Reply(PublishFailure.NO_RESPONDERS, JsonValue.EMPTY_MAP, false), now);
    }

    void refuse(int status, int code, int... numbers) {
        for (int number : numbers) {
            answer(lastSent.get(number), error(status, code));
        }
    }

    void answer(Sent sent, String json) {
        Stamp received = Objects.requireNonNull(Stamp.in("inbox." + sent.stamp().text()));
        queue.answered(received, Reply.of(new NatsMessage("inbox", null, json.getBytes(UTF_8))), now);
    }

    static String ack(String stream, long sequence, String furtherFields) {
        return "{\"stream\":\"" + stream + "\",\"seq\":" + sequence + furtherFields + '}';
    }

    static String error(int status, int code) {
        return "{\"error\":{\"code\":" + status + ",\"err_code\":" + code + ",\"description\":\"refused\"}}";
    }

    void answerLookups() {
        answerLookups(subject -> subject.startsWith("x") ? Answer.NO_STREAM : Answer.of(subject.substring(0, 1)));
    }

    void answerLookups(Function<String, Answer> streams) {
        for (int asked = lookups.size(); asked > 0; asked--) {
            Lookup lookup = lookups.remove();
            lookup.then.accept(streams.apply(lookup.subject), now);
            queue.resume(now);
        }
    }

    boolean hasLookups() {
        return !lookups.isEmpty();
    }

    void pause() {
        pass(Retries.PAUSE);
    }

    void pass(Duration time) {
        now += time.toNanos();
        queue.advance(now);
    }

    /** Lets the messages in flight go unanswered, although the server has read them. */
    void silence() {
        pass(StreamQueue.SILENCE);
        roundTrips.remove().accept(now);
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
    public boolean hasJetStream() {
        return true;
    }

    @Override
    public long maxPayload() {
        return 1024;
    }

    @Override
    public void send(PendingPublish publish, Stamp stamp) {
        Sent sent = new Sent(numberOf(publish), publish.subject(), stamp, publish.addedId(), publish.isProbe());
        wire.add(sent);
        lastSent.put(sent.number, sent);
    }

    @Override
    public void lookUp(String subject, ObjLongConsumer<Answer> then) {
        lookups.add(new Lookup(subject, then));
    }

    @Override
    public void roundTrip(LongConsumer then) {
        roundTrips.add(then);
    }

    @Override
    public void storedRepeat(PublishAck ack, Duration age) {}

    @Override
    public void ended(PendingPublish publish, PublishOutcome outcome) {
        int number = numberOf(publish);
        assertThat(succeeded.containsKey(number) || failed.containsKey(number))
                .as("a second outcome")
                .isFalse();
        if (outcome instanceof PublishOutcome.Stored stored) {
            succeeded.put(number, stored.ack());
        } else {
            failed.put(number, (PublishFailure) outcome);
        }
    }

    private static int numberOf(PendingPublish publish) {
        return Integer.parseInt(new String(publish.message().body(), UTF_8));
    }

    void assertFailed(int number, Verdict verdict, Cause cause) {
        assertThat(failed.get(number))
                .extracting(PublishFailure::verdict, PublishFailure::cause)
                .containsExactly(verdict, cause);
    }
}
