package dev.natsbroker.spring.signature;

import static dev.natsbroker.spring.signature.Kind.BATCH;
import static dev.natsbroker.spring.signature.Kind.BUCKET;
import static dev.natsbroker.spring.signature.Kind.CORE;
import static dev.natsbroker.spring.signature.Kind.JETSTREAM;
import static dev.natsbroker.spring.signature.Kind.REQUEST;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.jetstream.Ack;
import io.nats.client.Connection;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.DestinationVariable;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.support.MessageHeaderAccessor;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** What a Java listener may take. */
@Tag("full")
class JavaParametersTest extends SignatureContract {
    record Order(int id) {}

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "{\"id\":7}",
            sees = "7")
    void payload(Order order) {
        work(order.id());
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "{\"id\":7}",
            sees = "7")
    void message(Message<Order> order) {
        work(order.getPayload().id());
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "{\"id\":7}",
            sees = "7")
    void optional(Optional<Order> order) {
        work(order.orElseThrow().id());
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "",
            sees = "Optional.empty")
    void emptyOptional(Optional<Order> order) {
        work(order);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "",
            sees = "null")
    void nullable(@Nullable Order order) {
        work(order);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM},
            payload = "",
            sees = "null")
    void optionalText(@Payload(required = false) String text) {
        work(text);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM},
            payload = "",
            sees = "null")
    void optionalBytes(@Payload(required = false) byte[] bytes) {
        work(bytes);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM},
            payload = "",
            headers = "Content-Type=text/plain",
            sees = "")
    void emptyText(@Nullable String text) {
        work(text);
    }

    @Signature(kinds = BUCKET, payload = "", sees = "")
    void emptyValue(@Nullable String text) {
        work(text);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "",
            sees = "")
    void requiredText(String text) {
        work(text);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "{\"id\":7}",
            sees = "7")
    Mono<Void> mono(Mono<Order> order) {
        return order.map(Order::id).map(this::work).then();
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "[{\"id\":7}]",
            sees = "7")
    Mono<Void> monoOfList(Mono<List<Order>> orders) {
        return orders.map(all -> all.get(0).id()).map(this::work).then();
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "{\"id\":7}",
            sees = "7",
            warning = "holds one payload")
    Mono<Void> flux(Flux<Order> orders) {
        return orders.map(Order::id).map(this::work).then();
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "tea",
            warning = "when the method returns")
    void future(CompletableFuture<String> text) {
        work(text.join());
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "tea",
            sees = "7")
    void variable(@DestinationVariable long id) {
        work(id);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM},
            payload = "tea",
            headers = "Trace=00000000-0000-0000-0000-000000000007",
            sees = "00000000-0000-0000-0000-000000000007")
    void uuidHeader(@Header("Trace") UUID trace) {
        work(trace);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM},
            payload = "tea",
            headers = "Trace=a,1",
            sees = "a,1")
    void bytesHeader(@Header("Trace") byte[] trace) {
        work(new String(trace, UTF_8));
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM},
            payload = "tea",
            headers = "Trace=1",
            sees = "1")
    void optionalBytesHeader(@Header("Trace") Optional<byte[]> trace) {
        work(new String(trace.orElseThrow(), UTF_8));
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM},
            payload = "tea",
            headers = {"Size=1", "Size=2"},
            sees = "3")
    void repeatedHeader(@Header("Size") List<Integer> sizes) {
        work(sizes.get(0) + sizes.get(1));
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM},
            payload = "tea",
            headers = "Size=1",
            sees = "1")
    void accessor(MessageHeaderAccessor headers) {
        work(headers.getHeader("Size"));
    }

    @Signature(kinds = JETSTREAM, payload = "tea", sees = "true")
    void timeInMillis(@Header(NatsHeaders.TIMESTAMP) long time) {
        work(time > 0);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "tea",
            warning = "as another argument does")
    void twoPayloads(String text, String key) {
        work(key);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM},
            payload = "tea",
            sees = "null",
            warning = "use NatsHeaders.MESSAGE_KEY")
    void bucketKey(@Header(NatsHeaders.KEY) @Nullable String key) {
        work(key);
    }

    @Signature(kinds = BUCKET, payload = "tea", sees = "null", warning = "bucket has only")
    void messageKey(@Header(NatsHeaders.MESSAGE_KEY) @Nullable String key) {
        work(key);
    }

    @Signature(kinds = CORE, payload = "tea", sees = "null", warning = "use @JetStreamListener")
    void delivery(@Header(NatsHeaders.DELIVERY) @Nullable Long count) {
        work(count);
    }

    @Signature(kinds = JETSTREAM, payload = "tea", sees = "null", warning = "STREAM_SEQUENCE")
    void kafkaHeader(@Header("kafka_offset") @Nullable Long offset) {
        work(offset);
    }

    @Signature(
            kinds = {CORE, REQUEST, JETSTREAM, BUCKET},
            payload = "tea",
            sees = "null",
            warning = "placeholder {shop}")
    void unknownVariable(@DestinationVariable @Nullable String shop) {
        work(shop);
    }

    @Signature(kinds = JETSTREAM, refusal = "use NatsHeaders.MESSAGE_KEY")
    void requiredBucketKey(@Header(NatsHeaders.KEY) String key) {
        work(key);
    }

    @Signature(kinds = CORE, payload = "tea", sees = "1", warning = "use @JetStreamListener")
    void deliveryWithDefault(@Header(name = NatsHeaders.DELIVERY, defaultValue = "1") long count) {
        work(count);
    }

    @Signature(kinds = CORE, payload = "tea", sees = "null", warning = "use @JetStreamListener")
    void deliveryIfAny(@Header(name = NatsHeaders.DELIVERY, required = false) Long count) {
        work(count);
    }

    @Signature(kinds = JETSTREAM, payload = "tea", headers = "kafka_offset=7", sees = "7", warning = "STREAM_SEQUENCE")
    void bridgedKafkaHeader(@Header("kafka_offset") long offset) {
        work(offset);
    }

    @Signature(
            kinds = {JETSTREAM, BUCKET},
            refusal = "placeholder {shop}")
    void requiredUnknownVariable(@DestinationVariable String shop) {
        work(shop);
    }

    @Signature(kinds = BUCKET, refusal = "take a BucketEntry")
    void connectionOfABucket(Connection connection) {
        work(connection);
    }

    @Signature(kinds = BATCH, refusal = "declare a List")
    void oneRequiredHeader(List<String> texts, @Header("Size") String size) {
        work(size);
    }

    @Signature(kinds = CORE, refusal = "only a @JetStreamListener")
    void requiredAckWithoutConsumer(Ack ack) {
        work(ack);
    }

    @Signature(kinds = CORE, payload = "", sees = "null", warning = "only a @JetStreamListener")
    void ackWithoutConsumer(@Nullable Ack ack) {
        work(ack);
    }

    @Signature(kinds = BATCH, payload = "{\"id\":7}", sees = "[Order[id=7]]")
    void collection(Collection<? extends Order> orders) {
        work(orders);
    }

    @Signature(kinds = BATCH, payload = "{\"id\":7}", sees = "7")
    void array(Order[] orders) {
        work(orders[0].id());
    }

    @Signature(kinds = BATCH, payload = "7", sees = "7")
    void primitives(int[] numbers) {
        work(numbers[0]);
    }

    @Signature(kinds = BATCH, payload = "tea", refusal = "a Set would drop")
    void set(Set<String> texts) {
        work(texts);
    }

    @Signature(kinds = BATCH, payload = "tea", refusal = "needs an argument of type List")
    void noList(String text) {
        work(text);
    }

    @Signature(kinds = BATCH, payload = "{\"id\":7}", sees = "7")
    Mono<Void> fluxOfBatch(Flux<Order> orders) {
        return orders.map(Order::id).map(this::work).then();
    }

    @Signature(kinds = BATCH, payload = "{\"id\":7}", headers = "Size=1", sees = "7 [1]")
    void messageOfList(Message<List<Order>> batch) {
        work(batch.getPayload().get(0).id() + " " + batch.getHeaders().get("Size"));
    }

    @Signature(kinds = BATCH, payload = "{\"id\":7}", sees = "1")
    void messages(List<Message<Order>> orders) {
        work(orders.get(0).getHeaders().get(NatsHeaders.STREAM_SEQUENCE));
    }

    @Signature(kinds = BATCH, payload = "{\"id\":7}", sees = "8")
    void payloadsAndMessages(List<Order> orders, List<io.nats.client.Message> all) {
        work(all.get(0).getData().length);
    }

    @Signature(kinds = BATCH, payload = "", sees = "[Optional.empty]")
    void optionals(List<Optional<Order>> orders) {
        work(orders);
    }

    @Signature(kinds = BATCH, payload = "", sees = "[null]")
    void tombstones(@Payload(required = false) List<String> texts) {
        work(texts);
    }

    @Signature(kinds = BATCH, payload = "tea", headers = "Size=1", sees = "1 [tea]")
    void headersFirst(@Header("Size") long[] sizes, List<String> texts) {
        work(sizes[0] + " " + texts);
    }

    @Signature(kinds = BATCH, payload = "tea", sees = "[3]")
    void defaults(List<String> texts, @Header(name = "Size", defaultValue = "3") Set<Integer> sizes) {
        work(sizes);
    }

    @Signature(kinds = BATCH, payload = "tea", sees = "[Optional.empty]")
    void optionalHeaders(List<String> texts, @Header("Size") List<Optional<Long>> sizes) {
        work(sizes);
    }

    @Signature(kinds = BATCH, payload = "tea", sees = "[7]")
    void variables(@DestinationVariable("id") List<Long> ids) {
        work(ids);
    }

    @Signature(kinds = BATCH, payload = "tea", headers = "Size=1", sees = "[1]")
    void headerMap(List<String> texts, @Headers Map<String, Object> headers) {
        work(headers.get("Size"));
    }

    @Signature(kinds = BATCH, payload = "tea", headers = "Size=1", sees = "1")
    void headerMaps(List<String> texts, List<MessageHeaders> headers) {
        work(headers.get(0).get("Size"));
    }

    @Signature(kinds = BATCH, payload = "tea", headers = "Size=1", sees = "null", warning = "declare a List")
    void oneHeader(Message<List<String>> texts, @Header("Size") @Nullable String size) {
        work(size);
    }
}
