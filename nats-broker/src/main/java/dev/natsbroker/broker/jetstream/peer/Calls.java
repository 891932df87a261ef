package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.replication.PeerNetwork;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Remote calls to the servers of a cluster, including this one. Thread-safe.
 *
 * <pre>
 *   | kind u8 | number u64 | name length u8 | name | body |      only a request has a name
 * </pre>
 */
public final class Calls implements AutoCloseable {

    /** For a call that is given no other. */
    public static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final byte QUESTION = 1;
    private static final byte ANSWER = 2;
    private static final byte REJECTION = 3;
    private static final int HEADER_BYTES = 10;

    private record Rejection(int code, int errCode, String description) {}

    private final String self;
    private final String topic;
    private final PeerNetwork network;
    private final ClusterClock clusterClock;
    private final AtomicLong numbers;
    private final Map<Long, CompletableFuture<ByteBuffer>> unanswered = new ConcurrentHashMap<>();
    private final Map<String, Function<ByteBuffer, CompletableFuture<byte[]>>> handlers = new ConcurrentHashMap<>();
    private final Runnable listening;

    /** @param firstNumber random, so that a late response to an earlier run of this server matches no request */
    public Calls(String self, String clusterId, PeerNetwork network, ClusterClock clusterClock, long firstNumber) {
        this.self = self;
        this.topic = "calls-" + clusterId;
        this.network = network;
        this.clusterClock = clusterClock;
        this.numbers = new AtomicLong(firstNumber);
        this.listening = network.listen(topic, this::receive);
    }

    /** Registers {@code handler} for a call; it runs on {@code owner}. */
    public <Q, A> void answer(Call<Q, A> call, Executor owner, Function<Q, CompletableFuture<A>> handler) {
        handlers.put(
                call.name(),
                body -> CompletableFuture.completedFuture(body)
                        .thenComposeAsync(bytes -> handler.apply(Codec.decode(bytes, call.question())), owner)
                        .thenApply(Codec::encode));
    }

    /** Unregisters the handler of a call. */
    public void forget(Call<?, ?> call) {
        handlers.remove(call.name());
    }

    /**
     * Calls a server.
     *
     * @return completes on {@code owner}; fails with the {@link JetStreamException} of the other server, or with 10008 if it does not respond
     */
    public <Q, A> CompletableFuture<A> ask(String server, Call<Q, A> call, Q question, Executor owner) {
        return ask(server, call, question, owner, TIMEOUT);
    }

    /** Calls a server with a custom timeout, for large responses. It is {@linkplain ClusterClock#scaled scaled}. */
    public <Q, A> CompletableFuture<A> ask(
            String server, Call<Q, A> call, Q question, Executor owner, Duration timeout) {
        long number = numbers.incrementAndGet();
        CompletableFuture<A> answer = ask(number, server, call, question, owner);
        clusterClock.after(
                clusterClock.scaled(timeout),
                owner,
                () -> reject(number, JetStreamError.CLUSTER_NOT_AVAILABLE.toError()));
        return answer;
    }

    private <Q, A> CompletableFuture<A> ask(long number, String server, Call<Q, A> call, Q question, Executor owner) {
        CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
        unanswered.put(number, answer);
        send(server, QUESTION, number, call.name(), Codec.encode(question));
        return answer.whenCompleteAsync((body, failure) -> {}, owner)
                .thenApply(body -> Codec.decode(body, call.answer()));
    }

    /** Calls a server without a timeout, for calls too frequent for a timer each: the caller cancels the future if no response arrives. */
    public <Q, A> CompletableFuture<A> askUntilCancelled(String server, Call<Q, A> call, Q question, Executor owner) {
        long number = numbers.incrementAndGet();
        CompletableFuture<A> answer = ask(number, server, call, question, owner);
        answer.whenComplete((result, failure) -> unanswered.remove(number));
        return answer;
    }

    private void send(String server, byte kind, long number, String name, byte[] body) {
        byte[] message = ByteBuffer.allocate(HEADER_BYTES + name.length() + body.length)
                .put(kind)
                .putLong(number)
                .put((byte) name.length())
                .put(name.getBytes(StandardCharsets.US_ASCII))
                .put(body)
                .array();
        if (server.equals(self)) {
            receive(self, message);
        } else {
            network.send(server, topic, message);
        }
    }

    private void receive(String from, byte[] message) {
        if (message.length < HEADER_BYTES
                || Byte.toUnsignedInt(message[HEADER_BYTES - 1]) > message.length - HEADER_BYTES) {
            return;
        }
        ByteBuffer bytes = ByteBuffer.wrap(message);
        byte kind = bytes.get();
        long number = bytes.getLong();
        byte[] name = new byte[Byte.toUnsignedInt(bytes.get())];
        bytes.get(name);
        switch (kind) {
            case QUESTION -> handle(from, number, new String(name, StandardCharsets.US_ASCII), bytes);
            case ANSWER -> take(number).complete(bytes);
            case REJECTION -> reject(number, errorIn(bytes));
            default -> {} // a message kind of a later version
        }
    }

    private void handle(String from, long number, String name, ByteBuffer body) {
        handlers.getOrDefault(name, unknown -> Retries.unavailable())
                .apply(body)
                .whenComplete((answer, failure) -> {
                    if (failure == null) {
                        send(from, ANSWER, number, "", answer);
                    } else {
                        send(from, REJECTION, number, "", Codec.encode(rejectionOf(Retries.causeOf(failure))));
                    }
                });
    }

    private static Rejection rejectionOf(Throwable cause) {
        ApiError error = cause instanceof JetStreamException rejection
                ? rejection.error()
                : JetStreamError.RAFT_GENERAL.with(FailureText.of(cause));
        return new Rejection(error.code(), error.errCode(), error.description());
    }

    private static ApiError errorIn(ByteBuffer body) {
        try {
            Rejection rejection = Codec.decode(body, Rejection.class);
            return new ApiError(rejection.code, rejection.errCode, rejection.description);
        } catch (RuntimeException e) {
            return JetStreamError.RAFT_GENERAL.with("the response of another server cannot be read");
        }
    }

    private void reject(long number, ApiError error) {
        take(number).completeExceptionally(error.toException());
    }

    /** A late response has no waiting caller. */
    private CompletableFuture<ByteBuffer> take(long number) {
        return Objects.requireNonNullElseGet(unanswered.remove(number), CompletableFuture::new);
    }

    @Override
    public void close() {
        listening.run();
    }
}
