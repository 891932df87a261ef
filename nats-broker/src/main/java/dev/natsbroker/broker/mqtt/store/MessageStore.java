package dev.natsbroker.broker.mqtt.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.config.MqttOptions;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The stream of QoS 1 and 2 messages, which keeps each until the consumers of all sessions have acknowledged it. Owned by an event loop. */
public final class MessageStore {

    /** The interval of a consumer's idle heartbeats, which expose lost deliveries and a deleted consumer. */
    public static final Duration HEARTBEAT = Duration.ofSeconds(15);

    private static final int DESCRIPTION_MAX = 256;
    private static final String CREATE_OR_UPDATE = "";
    private static final String UPDATE = "update";

    /**
     * The end of the stream.
     *
     * @param created distinguishes the stream from a deleted one, whose sequences were others
     */
    public record StreamEnd(String created, long sequence) {}

    /** What a reader needs of the info of its consumer. */
    public record ConsumerStatus(
            long numPending, long numAckPending, boolean pushBound, long delivered, Duration ackWait) {

        private static ConsumerStatus of(JsonNode info) {
            return new ConsumerStatus(
                    info.path("num_pending").asLong(),
                    info.path("num_ack_pending").asLong(),
                    info.path("push_bound").asBoolean(false),
                    info.at("/delivered/consumer_seq").asLong(),
                    Duration.ofNanos(info.at("/config/ack_wait").asLong()));
        }
    }

    private final MqttLoop loop;
    private final InternalClient client;
    private final StoreClient store;
    private final OrderedWriter writer;
    private final SharedQuery<StreamEnd> end = new SharedQuery<>(this::readEnd);

    MessageStore(MqttLoop loop, InternalClient client, StoreClient store) {
        this.loop = loop;
        this.client = client;
        this.store = store;
        this.writer = new OrderedWriter(loop, store);
    }

    /**
     * Routes a message to the current subscribers, and stores it unless it has QoS 0.
     *
     * @param id if not empty, a message with the same id is neither stored nor routed again
     * @param reply the reply subject for NATS subscribers, or empty
     */
    public CompletableFuture<?> publish(Publication message, String id, String reply, @Nullable MessageSender sender) {
        if (message.qos() == 0) {
            route(message, reply, sender);
            return Stages.done();
        }
        // A QoS 2 message that a client has received must stay until its exchange is complete.
        String headers = message.headers()
                + MqttHeaders.COPY_IN_STREAM
                + (message.qos() == 1 && message.expires() ? ttl(message.secondsLeft(loop.nowMillis())) : "")
                + (id.isEmpty() ? "" : MqttHeaders.line("Nats-Msg-Id", id));
        String subject = MqttStreams.MESSAGE_PREFIX + message.subject();
        if (id.isEmpty()) {
            CompletableFuture<?> stored = message.qos() == 1
                    ? writer.write(subject, headers, message.payload())
                    : storeOnce(subject, headers, message.payload());
            route(message, reply, sender);
            return stored;
        }
        return store.store(subject, headers, message.payload(), true).thenAccept(ack -> {
            if (!ack.isDuplicate()) {
                route(message, reply, sender);
            }
        });
    }

    /** Between servers the write may have to be repeated, which takes an id. */
    private CompletableFuture<?> storeOnce(String subject, String headers, byte[] payload) {
        return loop.options().hasOtherServers()
                ? store.store(subject, headers + MqttHeaders.line("Nats-Msg-Id", loop.uniqueId()), payload, true)
                : store.store(subject, headers, payload, false);
    }

    private void route(Publication message, String reply, @Nullable MessageSender sender) {
        String headers =
                message.qos() == 0 ? message.headers() : message.headers() + MqttHeaders.storedAs(message.subject());
        Runnable routing =
                () -> client.route(client.compose(message.subject(), reply, headers, message.payload()), sender);
        if (sender != null && sender.canPause()) {
            sender.publishOutsideRead(routing);
        } else {
            routing.run();
        }
    }

    static String ttl(long seconds) {
        return seconds == Publication.NEVER ? "" : MqttHeaders.line("Nats-TTL", Math.max(1, seconds));
    }

    /** The current end of the stream. */
    public CompletableFuture<StreamEnd> end() {
        return end.ask();
    }

    private CompletableFuture<StreamEnd> readEnd() {
        return store.call("STREAM.INFO." + MqttStreams.MESSAGES, null)
                .thenApply(info -> new StreamEnd(
                        info.path("created").asString(),
                        info.at("/state/last_seq").asLong()));
    }

    /** The subject to which a consumer delivers, whichever server has its session. */
    public static String deliverSubject(String consumer) {
        return "$MQTT.sub." + consumer;
    }

    /** Creates or updates the consumer of a session, and returns its info. A late repetition waits for {@code fence} to succeed. */
    public CompletableFuture<ConsumerStatus> putSessionConsumer(
            String name,
            String clientId,
            Collection<String> subjects,
            long start,
            Supplier<CompletableFuture<?>> fence) {
        return put(name, sessionConsumer(name, clientId, subjects, start), CREATE_OR_UPDATE, fence);
    }

    /** Like {@link #putSessionConsumer}, but fails if the consumer does not exist. */
    public CompletableFuture<ConsumerStatus> updateSessionConsumer(
            String name,
            String clientId,
            Collection<String> subjects,
            long start,
            Supplier<CompletableFuture<?>> fence) {
        return put(name, sessionConsumer(name, clientId, subjects, start), UPDATE, fence);
    }

    /** Like {@link #updateSessionConsumer}, for one that has probably not changed: asking for its info costs JetStream much less. */
    public CompletableFuture<ConsumerStatus> resumeSessionConsumer(
            String name,
            String clientId,
            Collection<String> subjects,
            long start,
            Supplier<CompletableFuture<?>> fence) {
        ObjectNode wanted = sessionConsumer(name, clientId, subjects, start);
        return call("INFO", name, null)
                .thenCompose(info -> ShownConsumer.isCurrent(info, wanted)
                        ? CompletableFuture.completedFuture(ConsumerStatus.of(info))
                        : put(name, wanted, UPDATE, fence));
    }

    /** The description tells an operator whose messages a limit drops. */
    private ObjectNode sessionConsumer(String name, String clientId, Collection<String> subjects, long start) {
        return consumer(name, subjects)
                .put("description", clientId.length() <= DESCRIPTION_MAX ? clientId : "")
                .put("deliver_policy", "by_start_sequence")
                .put("opt_start_seq", start)
                .put("flow_control", true)
                .put("idle_heartbeat", HEARTBEAT.toNanos());
    }

    /** Creates or updates the consumer of a shared subscription, whose queue group has its name. */
    public CompletableFuture<ConsumerStatus> putGroupConsumer(String name, Collection<String> subjects) {
        return put(
                name,
                consumer(name, subjects).put("deliver_policy", "new").put("deliver_group", name),
                CREATE_OR_UPDATE,
                Stages::done);
    }

    /** Asks the consumer of a shared subscription for messages; returns whether anyone has accepted the request. */
    public boolean pull(String name, String inbox, int batch, Duration expiry) {
        return store.send(
                "CONSUMER.MSG.NEXT." + MqttStreams.MESSAGES + '.' + name,
                inbox,
                "{\"batch\":" + batch + ",\"expires\":" + expiry.toNanos() + '}');
    }

    /** Acknowledges a message of a shared subscription. If that were lost at a change of leader, another member would get the message. */
    public void acknowledge(String ackSubject) {
        if (loop.options().hasOtherServers()) {
            store.repeatUntilAnswered(ackSubject);
        } else {
            client.publish(ackSubject, "");
        }
    }

    private ObjectNode consumer(String name, Collection<String> subjects) {
        MqttOptions options = loop.options().mqtt();
        ObjectNode config = JsonNodeFactory.instance
                .objectNode()
                .put("durable_name", name)
                .put("deliver_subject", deliverSubject(name))
                .put("ack_policy", "explicit")
                .put("ack_wait", options.ackWait().toNanos())
                .put("max_ack_pending", options.maxAckPending())
                .put("mem_storage", options.consumerMemoryStorage())
                .put("inactive_threshold", options.consumerInactiveThreshold().toNanos());
        ArrayNode filters = config.putArray("filter_subjects");
        withoutCovered(subjects).forEach(subject -> filters.add(MqttStreams.MESSAGE_PREFIX + subject));
        return config;
    }

    /** JetStream rejects a filter that another one covers. */
    private static Stream<String> withoutCovered(Collection<String> subjects) {
        if (subjects.size() == 1) {
            return subjects.stream();
        }
        SubjectIndex<String> wildcards = new SubjectIndex<>();
        subjects.stream()
                .filter(subject -> !Subjects.isLiteral(subject))
                .forEach(wide -> wildcards.insert(wide.getBytes(UTF_8), null, wide));
        return subjects.stream().distinct().sorted().filter(subject -> {
            byte[] bytes = subject.getBytes(UTF_8);
            List<String> matching = new ArrayList<>();
            wildcards.collectPlain(bytes, 0, bytes.length, matching);
            return matching.stream().noneMatch(wide -> !wide.equals(subject) && Subjects.covers(wide, subject));
        });
    }

    /** The storage of a consumer cannot change, so one from before a reload keeps its own. */
    private CompletableFuture<ConsumerStatus> put(
            String name, ObjectNode config, String action, Supplier<CompletableFuture<?>> fence) {
        Supplier<CompletableFuture<JsonNode>> create = () -> store.callFenced(
                endpoint("CREATE", name),
                Map.of("stream_name", MqttStreams.MESSAGES, "config", config, "action", action),
                fence);
        return create.get()
                .exceptionallyCompose(StoreException.on(
                        StoreException.Kind.REJECTED,
                        () -> Stages.onFailure(
                                        call("INFO", name, null)
                                                .thenAccept(info -> config.put(
                                                        "mem_storage",
                                                        info.at("/config/mem_storage")
                                                                .asBoolean(false))),
                                        missing -> {})
                                .thenCompose(adjusted -> create.get())))
                .thenApply(ConsumerStatus::of);
    }

    /** Whether all messages of a consumer are acknowledged. */
    public CompletableFuture<Boolean> isDrained(String name) {
        return call("INFO", name, null)
                .thenApply(info -> info.path("num_pending").asLong()
                                + info.path("num_ack_pending").asLong()
                        == 0);
    }

    /** Makes a consumer deliver again, in order, from its first unacknowledged message. */
    public CompletableFuture<?> resetConsumer(String name) {
        return call("RESET", name, null);
    }

    /** Deletes a consumer, if it exists. */
    public CompletableFuture<Void> deleteConsumer(String name) {
        return deleteConsumer(name, Stages::done);
    }

    /** The same for one that a later owner of its session would use. A late repetition waits for {@code fence} to succeed. */
    public CompletableFuture<Void> deleteConsumer(String name, Supplier<CompletableFuture<?>> fence) {
        return store.callFenced(endpoint("DELETE", name), null, fence)
                .thenAccept(deleted -> {})
                .exceptionallyCompose(StoreException.on(StoreException.Kind.NOT_FOUND, Stages::done));
    }

    private CompletableFuture<JsonNode> call(String action, String consumer, @Nullable Object body) {
        return store.call(endpoint(action, consumer), body);
    }

    private static String endpoint(String action, String consumer) {
        return "CONSUMER." + action + '.' + MqttStreams.MESSAGES + '.' + consumer;
    }
}
