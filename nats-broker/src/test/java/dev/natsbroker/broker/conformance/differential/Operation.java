package dev.natsbroker.broker.conformance.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One step of a scenario. It does not depend on earlier responses, so any part of a scenario is a scenario too. */
sealed interface Operation {
    String STREAM = "S";

    /** A mirror of the stream, or a stream that has it as its source. */
    String MIRROR = "M";

    /** Variants with one detail less. */
    default Stream<Operation> simpler() {
        return Stream.empty();
    }

    default boolean publishes() {
        return this instanceof Publish || this instanceof Batch || this instanceof ExpireByTtl;
    }

    /** @param fields members of the configuration, such as {@code 'max_msgs':3} */
    record ConfigureStream(String verb, String stream, List<String> fields) implements Operation {
        @Override
        public Stream<Operation> simpler() {
            return withoutOne(fields, fewer -> new ConfigureStream(verb, stream, fewer));
        }
    }

    /** Creates or updates a durable pull consumer. */
    record ConfigureConsumer(String name, List<String> fields) implements Operation {
        JsonNode config() {
            return json('{' + String.join(",", fields) + '}');
        }

        @Override
        public Stream<Operation> simpler() {
            return withoutOne(fields, fewer -> new ConfigureConsumer(name, fewer));
        }
    }

    record DeleteConsumer(String name) implements Operation {}

    /** Restarts delivery at a sequence. */
    record ResetConsumer(String name, int sequence) implements Operation {}

    record Publish(String subject, List<String> headers, int bytes) implements Operation {
        @Override
        public Stream<Operation> simpler() {
            return withoutOne(headers, fewer -> new Publish(subject, fewer, bytes));
        }
    }

    /** An atomic batch; {@code commit} is the value of its last message's {@code Nats-Batch-Commit}. */
    record Batch(List<Publish> messages, String commit) implements Operation {
        @Override
        public Stream<Operation> simpler() {
            Stream<Operation> plainer = IntStream.range(0, messages.size())
                    .boxed()
                    .flatMap(index -> messages.get(index)
                            .simpler()
                            .map(message -> new Batch(replaced(messages, index, (Publish) message), commit)));
            return Stream.concat(withoutOne(messages, fewer -> new Batch(fewer, commit)), plainer);
        }
    }

    record Purge(List<String> fields) implements Operation {
        JsonNode request() {
            return json('{' + String.join(",", fields) + '}');
        }

        @Override
        public Stream<Operation> simpler() {
            return withoutOne(fields, Purge::new);
        }
    }

    record DeleteMessage(int sequence, boolean erases) implements Operation {}

    /** @param api {@code STREAM.MSG.GET} or {@code DIRECT.GET} */
    record Get(String api, String stream, String body) implements Operation {}

    /** A batched Direct Get, read to its end. */
    record GetMany(String body) implements Operation {
        JsonNode request() {
            return json(body);
        }
    }

    /** A pull request that does not wait; {@code maxBytes} 0 is no limit. */
    record Pull(String consumer, int batch, int maxBytes) implements Operation {}

    /** Responds to the delivery that came {@code age} deliveries before the last. */
    record Acknowledge(int age, String payload) implements Operation {}

    /** Publishes a message with the shortest TTL, and waits until it is gone. */
    record ExpireByTtl(String subject) implements Operation {}

    /** Lowers {@code max_age} until the stream is empty. */
    record ExpireByAge() implements Operation {}

    /** Restarts our side only: no client may notice it. */
    record Restart(int choice) implements Operation {}

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    private static <T> Stream<Operation> withoutOne(List<T> items, Function<List<T>, Operation> variant) {
        return IntStream.range(0, items.size()).mapToObj(index -> variant.apply(without(items, index, index + 1)));
    }

    static <T> List<T> without(List<T> items, int from, int to) {
        List<T> rest = new ArrayList<>(items);
        rest.subList(from, to).clear();
        return rest;
    }

    static <T> List<T> replaced(List<T> items, int index, T item) {
        List<T> changed = new ArrayList<>(items);
        changed.set(index, item);
        return changed;
    }
}
