package dev.natsbroker.bench.faults;

import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Creates and checks numbered streams, each with durable consumers and one message. Owned by the main thread, which waits for the threads that
 * send the requests.
 */
final class ManyStreams {
    static final int REPLICAS = 3;
    static final List<String> CONSUMERS = List.of("c1", "c2");

    private static final int REQUESTS_AT_A_TIME = 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    /** No such consumer, message or stream. */
    private static final Set<Integer> NOT_FOUND = Set.of(10014, 10037, 10059);

    private final Client client;
    private final int count;
    private final AtomicInteger repetitions = new AtomicInteger();

    ManyStreams(Client client, int count) {
        this.client = client;
        this.count = count;
    }

    void createStreams() {
        forEachStream(stream ->
                create("STREAM.CREATE." + stream, "{'name':'" + stream + "','num_replicas':" + REPLICAS + "}"));
    }

    void createConsumers() {
        forEachStream(stream -> CONSUMERS.forEach(consumer -> create(
                "CONSUMER.CREATE." + stream + "." + consumer,
                "{'stream_name':'" + stream + "','config':{'durable_name':'" + consumer
                        + "','ack_policy':'explicit'}}")));
    }

    private void create(String endpoint, String json) {
        insist(endpoint, () -> client.call(endpoint, json));
    }

    /** Publishes to each stream its name, with a message id so that the publish can be retried. */
    void publish() {
        forEachStream(stream -> insist(
                "a message in " + stream,
                () -> Client.accepted(
                        Client.await(client.send(stream, new Headers().put("Nats-Msg-Id", stream), stream, TIMEOUT)))));
    }

    /** Differences between what was created and what the leaders report. */
    List<String> violations() {
        Queue<String> found = new ConcurrentLinkedQueue<>();
        forEachStream(stream -> check(stream, found::add));
        return List.copyOf(found);
    }

    private void check(String stream, Consumer<String> violations) {
        JsonNode info = insist("stream " + stream, () -> lookUp("STREAM.INFO." + stream, ""));
        if (info.path("state").path("messages").asLong(0) != 1) {
            violations.accept(stream + " should have one message: " + info);
            return;
        }
        Stored message =
                insist("the message of " + stream, () -> Stored.of(lookUp("STREAM.MSG.GET." + stream, "{'seq':1}")));
        if (!message.equals(new Stored(1, stream))) {
            violations.accept(stream + " has another message: " + message);
        }
        for (String name : CONSUMERS) {
            String consumer = stream + "." + name;
            JsonNode state = insist("consumer " + consumer, () -> lookUp("CONSUMER.INFO." + consumer, ""));
            if (state.path("num_pending").asLong(0) != 1) {
                violations.accept(consumer + " should have one message pending: " + state);
            }
        }
    }

    /** A not-found error is a final response; other errors may be temporary. */
    private JsonNode lookUp(String endpoint, String json) throws IOException {
        JsonNode answer = Client.await(client.ask(endpoint, json));
        return NOT_FOUND.contains(Client.errorOf(answer)) ? answer : Client.accepted(answer);
    }

    /** The number of requests that were retried after an error or a timeout since the last call. */
    int takeRepetitions() {
        return repetitions.getAndSet(0);
    }

    private <T> T insist(String what, Patience.Attempt<T> request) {
        return Patience.retry(what, () -> {
            try {
                return request.run();
            } catch (IOException e) {
                repetitions.incrementAndGet();
                throw e;
            }
        });
    }

    private void forEachStream(Consumer<String> step) {
        ExecutorService threads = Executors.newFixedThreadPool(REQUESTS_AT_A_TIME);
        try {
            IntStream.rangeClosed(1, count)
                    .mapToObj(number -> CompletableFuture.runAsync(() -> step.accept("stream-" + number), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            threads.shutdownNow();
        }
    }
}
