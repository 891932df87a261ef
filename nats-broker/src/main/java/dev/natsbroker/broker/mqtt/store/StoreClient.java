package dev.natsbroker.broker.mqtt.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.message.Digits;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A JetStream client within the server, so that the streams may be on any server of the cluster or behind a leaf node. Owned by an event loop. */
public final class StoreClient {

    private static final int PAGE_MESSAGES = 256;
    private static final int PAGE_BYTES = 256 << 10;
    private static final int END_OF_BATCH = 204;
    private static final int NOT_FOUND = 404;

    /** The acknowledgement of a stored message. */
    public record Stored(long sequence, boolean isDuplicate) {}

    /** Consecutive messages of a stream that match a filter. */
    public record StoredPage(List<MessageSnapshot> messages, boolean isLast) {}

    private final MqttLoop loop;
    private final RequestWindow window;
    private final InternalClient client;
    private final StoreDomain domain;
    private final Exchanges exchanges;
    private final Queue<Exchange<?>> waiting = new ArrayDeque<>();
    private final byte[] messageAckStart;
    private final byte[] recordAckStart;

    StoreClient(
            MqttLoop loop, InternalClient client, StoreDomain domain, RequestWindow window, Runnable onNoResponders) {
        this.loop = loop;
        this.window = window;
        this.client = client;
        this.domain = domain;
        this.messageAckStart = plainAckStart(MqttStreams.MESSAGES, domain);
        this.recordAckStart = plainAckStart(MqttStreams.SESSIONS, domain);
        this.exchanges = new Exchanges(loop, client, onNoResponders);
    }

    private static byte[] plainAckStart(String stream, StoreDomain domain) {
        String ofDomain = domain.name() == null || domain.name().isEmpty()
                ? ""
                : ",\"domain\":" + GoJson.compactText(domain.name());
        return ("{\"stream\":\"" + stream + '"' + ofDomain + ",\"seq\":").getBytes(UTF_8);
    }

    /** Sends an idempotent API request; {@code body} becomes JSON. */
    public CompletableFuture<JsonNode> call(String endpoint, @Nullable Object body) {
        return request(apiExchange(endpoint, body));
    }

    /** Like {@link #call(String, Object)}, for a change that must not be repeated late unless {@code fence} succeeds. */
    CompletableFuture<JsonNode> callFenced(
            String endpoint, @Nullable Object body, Supplier<CompletableFuture<?>> fence) {
        Exchange<JsonNode> exchange = apiExchange(endpoint, body);
        exchange.fence = fence;
        return request(exchange);
    }

    /** Like {@link #call(String, Object)}, but soon fails without JetStream, so that a device that connects can try another server. */
    CompletableFuture<JsonNode> probe(String endpoint) {
        Exchange<JsonNode> exchange = apiExchange(endpoint, null);
        exchange.failsEarly = true;
        return exchanges.begin(exchange, deadlineNanos());
    }

    /** How long JetStream may take before a device is disconnected. */
    long deadlineNanos() {
        return exchanges.deadlineNanos();
    }

    private Exchange<JsonNode> apiExchange(String endpoint, @Nullable Object body) {
        return new Exchange<>(
                domain.apiPrefix() + endpoint, "", body == null ? InternalClient.EMPTY : GoJson.compact(body), true) {
            @Override
            JsonNode read(MessageSnapshot response) {
                JsonNode json = json(response);
                // Without a leader, a replica responds with the state that it has, which may be old.
                if (endpoint.startsWith("STREAM.INFO.")
                        && json.at("/cluster/replicas").size() > 0
                        && json.at("/cluster/leader").asString("").isEmpty()) {
                    throw new StoreException(StoreException.Kind.UNAVAILABLE, subject + ": the stream has no leader");
                }
                return json;
            }
        };
    }

    /** Like {@link #call(String, Object)}, and picks a record from the response. */
    public <T> CompletableFuture<T> call(String endpoint, @Nullable Object body, Class<T> type) {
        return call(endpoint, body).thenApply(response -> GoJson.pick(response.toString(), type));
    }

    /** Sends an API request whose responses go to {@code inbox}; returns whether anyone has accepted it. */
    boolean send(String endpoint, String inbox, String json) {
        return client.publish(domain.apiPrefix() + endpoint, inbox, "", json.getBytes(UTF_8));
    }

    /** Reads the last message of a subject. */
    public CompletableFuture<Optional<MessageSnapshot>> last(String stream, String subject) {
        return request(
                new Exchange<>(
                        domain.apiPrefix() + "DIRECT.GET." + stream + '.' + subject, "", InternalClient.EMPTY, true) {
                    @Override
                    Optional<MessageSnapshot> read(MessageSnapshot response) {
                        if (response.status() == NOT_FOUND) {
                            return Optional.empty();
                        }
                        requireNoStatus(response);
                        return Optional.of(response);
                    }
                });
    }

    /** Reads some of the messages after a sequence. */
    public CompletableFuture<StoredPage> page(String stream, String filter, long after) {
        byte[] body = GoJson.compact(
                Map.of("seq", after + 1, "next_by_subj", filter, "batch", PAGE_MESSAGES, "max_bytes", PAGE_BYTES));
        return request(new Exchange<>(domain.apiPrefix() + "DIRECT.GET." + stream, "", body, true) {
            private final List<MessageSnapshot> messages = new ArrayList<>();
            private long last;

            @Override
            @Nullable
            StoredPage read(MessageSnapshot response) {
                // Each response names its predecessor, which exposes both a lost one and those to a repeated request.
                boolean isNext = Math.max(0, MqttHeaders.number(response.headers(), "Nats-Last-Sequence")) == last;
                if (response.status() == NOT_FOUND || response.status() == END_OF_BATCH) {
                    return new StoredPage(
                            messages, isNext && MqttHeaders.number(response.headers(), "Nats-Num-Pending") <= 0);
                }
                requireNoStatus(response);
                if (isNext) {
                    messages.add(response);
                    last = response.storedSequence();
                }
                return null;
            }
        });
    }

    /** Publishes to a stream, at once and in the order of the calls. */
    public CompletableFuture<Stored> store(String subject, String headers, byte[] payload, boolean isIdempotent) {
        return beginStore(subject, headers, payload, isIdempotent, deadlineNanos()).result;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it is the result of the exchange
    Exchange<Stored> beginStore(
            String subject, String headers, byte[] payload, boolean isIdempotent, long timeoutNanos) {
        Exchange<Stored> exchange = new Exchange<>(subject, headers, payload, isIdempotent) {
            @Override
            @Nullable
            Stored read(MessageSnapshot response) {
                long sequence = sequenceOfPlainAck(response.payload());
                if (sequence > 0) {
                    return new Stored(sequence, false);
                }
                JsonNode ack = json(response);
                // The subject crosses leaf node connections, so the stream of another domain may respond too.
                boolean isOurs = ack.has("seq")
                        && (domain.name() == null
                                || domain.name().equals(ack.path("domain").asString("")));
                return isOurs
                        ? new Stored(
                                ack.path("seq").asLong(), ack.path("duplicate").asBoolean(false))
                        : null;
            }
        };
        exchanges.begin(exchange, timeoutNanos);
        return exchange;
    }

    /** Reads the usual acknowledgement of a message or a record without a JSON parser; -1 for any other. */
    private long sequenceOfPlainAck(byte[] ack) {
        long ofMessage = sequenceAfter(messageAckStart, ack);
        return ofMessage > 0 ? ofMessage : sequenceAfter(recordAckStart, ack);
    }

    private static long sequenceAfter(byte[] plainAckStart, byte[] ack) {
        int start = plainAckStart.length;
        return ack.length > start + 1 && Subjects.equal(plainAckStart, 0, ack, 0, start)
                ? Digits.parse(ack, start, ack.length - start - 1)
                : -1;
    }

    /** Sends an empty message until it gets a response, or nobody listens any more. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing more can be done if it fails
    void repeatUntilAnswered(String subject) {
        Exchange<Boolean> exchange = new Exchange<>(subject, "", InternalClient.EMPTY, true) {
            @Override
            Boolean read(MessageSnapshot response) {
                requireNoStatus(response);
                return true;
            }
        };
        exchange.failsEarly = true;
        exchanges.begin(exchange, deadlineNanos());
    }

    /** Sends a request to another server; the result says whether it has responded. */
    public CompletableFuture<Boolean> ask(String subject, String text, Duration timeout) {
        return exchanges
                .begin(
                        new Exchange<Boolean>(subject, "", text.getBytes(UTF_8), false) {
                            @Override
                            Boolean read(MessageSnapshot response) {
                                return response.status() == 0;
                            }
                        },
                        timeout.toNanos())
                .exceptionally(failure -> false);
    }

    private <T> CompletableFuture<T> request(Exchange<T> exchange) {
        waiting.add(exchange);
        window.enter(loop, this::sendNext);
        return exchange.result;
    }

    private void sendNext() {
        Exchange<?> next = waiting.poll();
        if (next == null) {
            window.leave(); // it has failed while it waited
        } else {
            Stages.onFailure(exchanges.begin(next, deadlineNanos()), this::failWaiting)
                    .thenRun(window::leave);
        }
    }

    /** Without JetStream the queue would grow faster than its requests time out. */
    private void failWaiting(Throwable failure) {
        if (StoreException.is(failure, StoreException.Kind.UNAVAILABLE)) {
            List<Exchange<?>> failed = List.copyOf(waiting);
            waiting.clear();
            failed.forEach(exchange -> exchange.result.completeExceptionally(failure));
        }
    }
}
