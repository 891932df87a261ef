package dev.natsbroker.broker.conformance.differential;

import static dev.natsbroker.broker.conformance.differential.Operation.MIRROR;
import static dev.natsbroker.broker.conformance.differential.Operation.STREAM;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/** Sends each request to both servers, and throws a {@link Difference} if their responses or their states differ. */
final class Comparison {
    /** One message as each of the servers sent it. */
    record Pair(Message theirs, Message ours) {}

    private static final Pattern SOURCE = Pattern.compile("Nats-Stream-Source: \\S+ (\\d+)");
    private static final Duration VIRTUAL_STEP = Duration.ofMillis(50);
    private static final Duration REAL_STEP = Duration.ofNanos(25_000);
    private static final int STEPS_MAX = 20;
    private static final int LEAST_ROUNDS = 4;

    /** Half a minute of virtual time, in which a mirror reconnects. */
    private static final int LEAST_ROUNDS_OF_TIMERS = 40;

    private final Endpoint reference;
    private final BrokerUnderTest broker;
    private final Duration patience;
    private final ReferenceFaults faults;
    private final List<Message> republishedByThem = new ArrayList<>();
    private final List<Message> republishedByUs = new ArrayList<>();
    private ServerState state = ServerState.EMPTY;

    /** @param patience how long the states may differ: nats-server does much after it has responded */
    Comparison(Endpoint reference, BrokerUnderTest broker, Duration patience, ReferenceFaults faults) {
        this.reference = reference;
        this.broker = broker;
        this.patience = patience;
        this.faults = faults;
    }

    /** The state of nats-server when the two last agreed. */
    ServerState state() {
        return state;
    }

    Message ask(String subject, List<String> headers, String body) {
        return request(subject, headers, body).get().theirs();
    }

    Message api(String name, String body) {
        return ask("$JS.API." + name, List.of(), body);
    }

    /** Each call of the result compares the next response. */
    Supplier<Pair> request(String subject, List<String> headers, String body) {
        Supplier<Message> theirs = reference.request(subject, headers, body);
        Supplier<Message> ours = broker.request(subject, headers, body);
        return () -> compared(theirs.get(), ours.get());
    }

    /** Creates or updates a stream. Its state is compared later, because nats-server may still be applying the new limits. */
    boolean configure(String verb, String stream, String fields) {
        String api = "STREAM." + verb + '.' + stream;
        String config = "{'name':'" + stream + "'," + fields + ",'num_replicas':%d}";
        JsonNode theirs =
                reference.api(api, config.formatted(reference.replicas())).json();
        JsonNode ours = broker.api(api, config.formatted(broker.replicas())).json();
        require(
                new Observation().add("response/error", theirs.path("error")),
                new Observation().add("response/error", ours.path("error")));
        return !theirs.has("error");
    }

    void acknowledge(Pair delivery, String payload) {
        compared(
                reference.ask(delivery.theirs().reply(), List.of(), payload),
                broker.ask(delivery.ours().reply(), List.of(), payload));
    }

    private Pair compared(Message theirs, Message ours) {
        require(new Observation().add("response", theirs), new Observation().add("response", ours));
        return new Pair(theirs, ours);
    }

    private void require(Observation theirs, Observation ours) {
        theirs.differenceOf(ours, this::isUnreliable).ifPresent(difference -> {
            throw difference;
        });
    }

    /** Waits until both servers have the same state, and have republished the same messages. */
    void awaitSameState(List<String> streams) {
        if (streams.contains(MIRROR)) {
            awaitMirror();
        }
        awaitNone(() -> differenceOfStates(streams), LEAST_ROUNDS);
        republishedByThem.clear();
        republishedByUs.clear();
    }

    private Optional<Difference> differenceOfStates(List<String> streams) {
        state = ServerState.of(reference, streams);
        Observation theirs = withRepublished(state, reference, republishedByThem);
        Observation ours = withRepublished(ServerState.of(broker, streams), broker, republishedByUs);
        return theirs.differenceOf(ours, this::isUnreliable);
    }

    private boolean isUnreliable(String path) {
        return faults.isUnreliable(path, state);
    }

    private static Observation withRepublished(ServerState state, Endpoint server, List<Message> republished) {
        republished.addAll(server.takeRepublished());
        Observation seen = state.observation();
        for (int i = 0; i < republished.size(); i++) {
            seen.add("republished/" + i, republished.get(i));
        }
        return seen;
    }

    /** Two mirrors that lag alike have the same state too, but the next operation could remove what only one of them has yet to copy. */
    private void awaitMirror() {
        awaitOnBoth("the mirror is current", server -> {
            JsonNode mirror = server.api("STREAM.INFO." + MIRROR, "").json();
            JsonNode filter = mirror.path("config").findPath("filter_subject");
            JsonNode last = lastMessage(server, STREAM, filter.isMissingNode() ? ">" : filter.asString());
            long copied = mirror.has("mirror") ? mirror.at("/state/last_seq").asLong() : lastSourced(server);
            return copied >= last.path("seq").asLong(0);
        });
    }

    private static long lastSourced(Endpoint server) {
        Matcher origin = SOURCE.matcher(
                Observation.headersOf(lastMessage(server, MIRROR, ">").path("hdrs")));
        return origin.find() ? Long.parseLong(origin.group(1)) : 0;
    }

    private static JsonNode lastMessage(Endpoint server, String stream, String filter) {
        return server.api("STREAM.MSG.GET." + stream, "{'last_by_subj':'" + filter + "'}")
                .json()
                .path("message");
    }

    /** Waits for nats-server in real time, and for our broker in virtual time. */
    void awaitOnBoth(String what, Predicate<Endpoint> condition) {
        Await.until(what + " on nats-server", () -> condition.test(reference));
        Difference lagging = new Difference(what, "  only on nats-server: " + what);
        awaitNone(() -> condition.test(broker) ? Optional.empty() : Optional.of(lagging), LEAST_ROUNDS_OF_TIMERS);
    }

    /** Lets time pass in growing steps, for at least {@code leastRounds} and the patience, until there is no difference. */
    private void awaitNone(Supplier<Optional<Difference>> differences, int leastRounds) {
        long start = System.nanoTime();
        Optional<Difference> difference = differences.get();
        for (int round = 1; difference.isPresent(); round++) {
            if (round > leastRounds && System.nanoTime() - start > patience.toNanos()) {
                throw difference.get();
            }
            int steps = Math.min(round, STEPS_MAX);
            broker.advance(VIRTUAL_STEP.multipliedBy(steps));
            LockSupport.parkNanos(REAL_STEP.multipliedBy((long) steps * steps).toNanos());
            difference = differences.get();
        }
    }
}
