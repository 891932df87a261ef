package dev.natsbroker.spring.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.Timeouts;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.wire.Stamp;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Streams that lose messages, answers, leaders and connections at random. Stream {@code a} offers sessions, and {@code b} does not. No acknowledged
 * message is lost, none is stored twice, and each has its outcome soon after the faults have ended.
 */
class PublishSimulationTest extends QueueFixture {
    private static final int MESSAGES = 3_000;
    private static final int ROUNDS = 30;

    /** For the longest silence, and for the time in which a missing stream may still appear. It is far below the delivery timeout. */
    private static final Duration RECOVERY = Duration.ofSeconds(25);

    private static final Duration TICK = Duration.ofMillis(50);

    private record Response(Sent to, String json) {}

    private static final class Session {
        long last;
        final Map<Long, Integer> sequences = new HashMap<>();
    }

    private final Map<String, List<Integer>> streams = Map.of("a", new ArrayList<>(), "b", new ArrayList<>());
    private final Map<Long, Session> sessions = new HashMap<>();
    private final Map<String, Integer> ids = new HashMap<>();
    private final Set<String> leaderless = new HashSet<>();
    private final Queue<Response> responses = new ArrayDeque<>();
    private final Set<Integer> unacknowledged = new HashSet<>();
    private final Map<Integer, String> subjects = new HashMap<>();

    static LongStream seeds() {
        String given = System.getProperty("test.seed");
        return given == null
                ? LongStream.rangeClosed(1, 10)
                : LongStream.of(given.equals("random") ? new Random().nextLong() : Long.parseLong(given));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("full")
    void shouldStoreEachMessageOnceAndInOrderWhateverHappens(long seed) {
        timeouts = Timeouts.ofDelivery(Duration.ofHours(1), Duration.ofSeconds(5));
        Random random = new Random(seed);

        while (published < MESSAGES || queue.ledger().size() > 0) {
            step(random);
        }

        assertOutcomes();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("full")
    void shouldEndEachPublishSoonAfterTheFaultsHaveEnded(long seed) {
        timeouts = Timeouts.ofDelivery(Duration.ofHours(1), Duration.ofSeconds(5));
        Random random = new Random(seed);

        for (int round = 1; round <= ROUNDS; round++) {
            while (published < MESSAGES / ROUNDS * round) {
                step(random);
            }
            runWithoutFaults();
            assertThat(queue.ledger().size())
                    .as("publishes without an outcome, %s after the faults of round %d", RECOVERY, round)
                    .isZero();
        }

        assertOutcomes();
    }

    private void runWithoutFaults() {
        leaderless.clear();
        if (!isConnected) {
            isConnected = true;
            queue.reconnected(true, now);
        }
        for (long end = now + RECOVERY.toNanos(); now < end && queue.ledger().size() > 0; pass(TICK)) {
            answerLookups();
            while (!wire.isEmpty() || !responses.isEmpty()) {
                if (responses.isEmpty()) {
                    receiveWithoutFaults(wire.remove());
                } else {
                    respond();
                }
            }
            if (!roundTrips.isEmpty()) {
                roundTrips.remove().accept(now);
            }
        }
    }

    private void receiveWithoutFaults(Sent sent) {
        if (sent.stream().equals("x")) {
            noResponders(sent);
        } else {
            responses.add(new Response(sent, store(sent)));
        }
    }

    private void respond() {
        Response response = responses.remove();
        answer(response.to, response.json);
    }

    private void assertOutcomes() {
        assertThat(streams.values())
                .allSatisfy(stored -> assertThat(stored).hasSizeGreaterThan(300).doesNotHaveDuplicates());
        assertThat(streams.get("a")).isSorted();
        // Without a session, a lost message is overtaken unseen only if the acknowledgements of those that overtook it
        // are lost too.
        assertThat(streams.get("b").stream().filter(number -> !unacknowledged.contains(number)))
                .isSorted();
        succeeded.forEach((number, ack) -> assertThat(
                        streams.get(ack.getStream()).get((int) ack.getSeqno() - 1))
                .isEqualTo(number));
        failed.forEach((number, failure) -> {
            String subject = subjects.get(number);
            assertThat(subject).as("%s of message %d", failure, number).doesNotStartWith("a");
            assertThat(streams.get("b")).doesNotContain(number);
            assertThat(subject.startsWith("x") || failure.cause() == Cause.OVERTAKEN)
                    .as("%s", failure)
                    .isTrue();
        });
        assertThat(succeeded.size() + failed.size()).isEqualTo(MESSAGES);
    }

    private void step(Random random) {
        int event = random.nextInt(1_000);
        if (event < 100 && published < MESSAGES) {
            String subject = "aaaaabbbbx".charAt(random.nextInt(10)) + "." + random.nextInt(5);
            subjects.put(published + 1, subject);
            publishWithKey(subject.startsWith("a") && random.nextBoolean() ? subject : null, subject);
        } else if (event < 500 && !wire.isEmpty()) {
            receive(wire.remove(), random);
        } else if (event < 900 && !responses.isEmpty()) {
            respond();
        } else if (event >= 998) {
            reconnectOrDisconnect(random);
        } else if (event >= 994) {
            leaderless.clear();
            leaderless.add(List.of("a", "b", "none", "none").get(random.nextInt(4)));
        } else if (event >= 950) {
            pass(TICK);
        } else if (event >= 900) {
            answerLookups();
            if (wire.isEmpty() && responses.isEmpty() && !roundTrips.isEmpty()) {
                roundTrips.remove().accept(now);
            }
        }
    }

    private void reconnectOrDisconnect(Random random) {
        wire.clear();
        responses.forEach(response -> unacknowledged.add(response.to.number()));
        responses.clear();
        isConnected = random.nextInt(4) > 0;
        if (isConnected) {
            queue.reconnected(true, now);
        }
    }

    private void receive(Sent sent, Random random) {
        if (sent.stream().equals("x") || leaderless.contains(sent.stream())) {
            noResponders(sent);
        } else if (random.nextInt(200) > 0) {
            String json = store(sent);
            int fate = random.nextInt(200);
            if (fate <= 1) {
                unacknowledged.add(sent.number());
            }
            if (fate > 0) {
                responses.add(new Response(sent, fate == 1 ? error(503, ErrorCodes.CLUSTER_NOT_AVAILABLE) : json));
            }
        }
    }

    private String store(Sent sent) {
        return sent.stream().equals("a") ? storeInSession(sent) : storeById(sent);
    }

    private String storeInSession(Sent sent) {
        Stamp stamp = sent.stamp();
        if (stamp.name() == Stamp.NO_SESSION) {
            return storeById(sent);
        }
        Session session = sessions.computeIfAbsent(stamp.name(), name -> new Session());
        if (stamp.number() > session.last) {
            if (stamp.number() > session.last + 1 && stamp.behind() > 0) {
                return error(409, ErrorCodes.PRODUCER_GAP);
            }
            session.last = stamp.number();
            session.sequences.put(stamp.number(), append(sent));
        }
        return ack(
                "a", session.sequences.get(stamp.number()), stamp.has(Stamp.OPEN) ? offer("a") : ",\"ordered\":true");
    }

    private String storeById(Sent sent) {
        boolean isDuplicate = ids.containsKey(sent.addedId());
        if (sent.isProbe() && !isDuplicate) {
            return error(400, 10070);
        }
        int sequence = ids.computeIfAbsent(Objects.requireNonNull(sent.addedId()), id -> append(sent));
        return ack(sent.stream(), sequence, isDuplicate ? ",\"duplicate\":true" : "");
    }

    private int append(Sent sent) {
        List<Integer> stream = streams.get(sent.stream());
        stream.add(sent.number());
        return stream.size();
    }
}
