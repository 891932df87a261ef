package dev.natsbroker.broker.conformance.differential;

import static dev.natsbroker.broker.conformance.differential.Operation.MIRROR;
import static dev.natsbroker.broker.conformance.differential.Operation.STREAM;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import dev.natsbroker.broker.conformance.differential.Comparison.Pair;
import dev.natsbroker.broker.conformance.differential.Operation.Acknowledge;
import dev.natsbroker.broker.conformance.differential.Operation.Batch;
import dev.natsbroker.broker.conformance.differential.Operation.ConfigureConsumer;
import dev.natsbroker.broker.conformance.differential.Operation.ConfigureStream;
import dev.natsbroker.broker.conformance.differential.Operation.DeleteConsumer;
import dev.natsbroker.broker.conformance.differential.Operation.DeleteMessage;
import dev.natsbroker.broker.conformance.differential.Operation.ExpireByAge;
import dev.natsbroker.broker.conformance.differential.Operation.ExpireByTtl;
import dev.natsbroker.broker.conformance.differential.Operation.Get;
import dev.natsbroker.broker.conformance.differential.Operation.GetMany;
import dev.natsbroker.broker.conformance.differential.Operation.Publish;
import dev.natsbroker.broker.conformance.differential.Operation.Pull;
import dev.natsbroker.broker.conformance.differential.Operation.Purge;
import dev.natsbroker.broker.conformance.differential.Operation.ResetConsumer;
import dev.natsbroker.broker.conformance.differential.Operation.Restart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;

/** Runs one scenario on both servers. An operation whose stream, consumer or delivery does not exist is skipped. */
final class ScenarioRun {
    private record Delivery(String consumer, Pair message) {
        boolean isOfSameMessage(Delivery other) {
            return consumer.equals(other.consumer)
                    && message.theirs().sequence().equals(other.message.theirs().sequence());
        }
    }

    /** Longer than any run, so that no timer decides anything. */
    private static final long HOURS_10 = 36_000_000_000_000L;

    private final BrokerUnderTest broker;
    private final ReferenceFaults faults = new ReferenceFaults();
    private final Comparison both;
    private final List<String> streams = new ArrayList<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    private String streamFields = "";
    private int steps;
    private int admitted;

    ScenarioRun(Endpoint reference, BrokerUnderTest broker, Duration patience) {
        this.broker = broker;
        this.both = new Comparison(reference, broker, patience, faults);
    }

    Optional<Difference> run(List<Operation> scenario) {
        try {
            for (Operation operation : scenario) {
                steps++;
                if (isPossible(operation) && faults.admit(operation, both.state())) {
                    admitted++;
                    apply(operation);
                    if (!streams.isEmpty()) {
                        both.awaitSameState(streams);
                    }
                }
            }
            return Optional.empty();
        } catch (Difference difference) {
            return Optional.of(difference);
        }
    }

    /** How many operations were begun. */
    int steps() {
        return steps;
    }

    /** How many operations were not skipped because of nats-server's faults. */
    int admitted() {
        return admitted;
    }

    private boolean isPossible(Operation operation) {
        return !streams.isEmpty()
                || operation instanceof ConfigureStream first
                        && first.verb().equals("CREATE")
                        && first.stream().equals(STREAM);
    }

    private void apply(Operation operation) {
        if (operation instanceof ConfigureStream stream) {
            configure(stream);
        } else if (operation instanceof ConfigureConsumer consumer) {
            configure(consumer);
        } else if (operation instanceof DeleteConsumer consumer) {
            both.api("CONSUMER.DELETE." + STREAM + '.' + consumer.name(), "");
            deliveries.removeIf(delivery -> delivery.consumer().equals(consumer.name()));
        } else if (operation instanceof ResetConsumer reset
                && !both.state().consumer(reset.name()).isMissingNode()) {
            both.api("CONSUMER.RESET." + STREAM + '.' + reset.name(), "{'seq':" + reset.sequence() + '}');
            deliveries.removeIf(delivery -> delivery.consumer().equals(reset.name()));
        } else if (operation instanceof Publish message) {
            publish(message, List.of());
        } else if (operation instanceof Batch batch) {
            publish(batch);
        } else if (operation instanceof Purge purge) {
            both.api("STREAM.PURGE." + STREAM, purge.request().toString());
        } else if (operation instanceof DeleteMessage message) {
            both.api(
                    "STREAM.MSG.DELETE." + STREAM,
                    "{'seq':%d,'no_erase':%b}".formatted(message.sequence(), !message.erases()));
        } else if (operation instanceof Get get && serves(get.api(), get.stream())) {
            both.api(get.api() + '.' + get.stream(), get.body());
        } else if (operation instanceof GetMany get && serves("DIRECT.GET", STREAM)) {
            readUntilStatus(both.request("$JS.API.DIRECT.GET." + STREAM, List.of(), get.body()), Integer.MAX_VALUE);
        } else if (operation instanceof Pull pull) {
            pull(pull);
        } else if (operation instanceof Acknowledge ack && ack.age() < deliveries.size()) {
            acknowledge(deliveries.get(deliveries.size() - 1 - ack.age()), ack.payload());
        } else if (operation instanceof ExpireByTtl expiry) {
            expireByTtl(expiry.subject());
        } else if (operation instanceof ExpireByAge) {
            expireByAge();
        } else if (operation instanceof Restart restart && survivesRestart()) {
            broker.restart(restart.choice(), streams);
        }
    }

    private boolean serves(String api, String stream) {
        boolean allowsDirect =
                both.state().info(stream).at("/config/allow_direct").asBoolean(false);
        return streams.contains(stream) && (allowsDirect || !api.equals("DIRECT.GET"));
    }

    private void configure(ConfigureStream stream) {
        boolean isMirror = stream.stream().equals(MIRROR);
        List<String> fields = new ArrayList<>(stream.fields());
        if (broker.replicas() > 1) {
            fields.remove("'storage':'memory'"); // our replicas keep it in files, and count its bytes accordingly
        }
        if (!isMirror) {
            fields.add("'subjects':['S.>']");
        } else if (fields.stream().noneMatch(field -> field.contains("{'name':'S'"))) {
            return;
        }
        String config = String.join(",", fields);
        if (both.configure(stream.verb(), stream.stream(), config + ",'duplicate_window':" + HOURS_10)) {
            streamFields = isMirror ? streamFields : config;
            if (!streams.contains(stream.stream())) {
                streams.add(stream.stream());
            }
        }
    }

    private void configure(ConfigureConsumer consumer) {
        List<String> fields = new ArrayList<>(consumer.fields());
        fields.add("'durable_name':'" + consumer.name() + "','ack_wait':" + HOURS_10);
        both.api(
                "CONSUMER.CREATE." + STREAM + '.' + consumer.name(),
                "{'stream_name':'S','config':{" + String.join(",", fields) + "}}");
    }

    private Message publish(Publish message, List<String> furtherHeaders) {
        List<String> headers = new ArrayList<>(furtherHeaders);
        headers.addAll(message.headers());
        return both.ask(message.subject(), headers, "x".repeat(message.bytes()));
    }

    private void publish(Batch batch) {
        int size = batch.messages().size();
        for (int number = 1; number <= size; number++) {
            List<String> headers =
                    new ArrayList<>(List.of("Nats-Batch-Id: %03d".formatted(steps), "Nats-Batch-Sequence: " + number));
            if (number == size) {
                headers.add("Nats-Batch-Commit: " + batch.commit());
            }
            publish(batch.messages().get(number - 1), headers);
        }
    }

    /** Asks for no more than {@code max_ack_pending} allows, because even a request with {@code no_wait} waits for acknowledgements. */
    private void pull(Pull pull) {
        JsonNode info = both.state().consumer(pull.consumer());
        int batch = Math.min(pull.batch(), spaceOf(info));
        if (info.isMissingNode() || batch <= 0) {
            return;
        }
        String body = "{'no_wait':true,'batch':%d,'max_bytes':%d}".formatted(batch, pull.maxBytes());
        String subject = "$JS.API.CONSUMER.MSG.NEXT." + STREAM + '.' + pull.consumer();
        for (Pair message : readUntilStatus(both.request(subject, List.of(), body), batch)) {
            deliveries.add(new Delivery(pull.consumer(), message));
        }
    }

    private static int spaceOf(JsonNode consumer) {
        return consumer.at("/config/max_ack_pending").asInt(Integer.MAX_VALUE)
                - consumer.path("num_ack_pending").asInt(0);
    }

    private static List<Pair> readUntilStatus(Supplier<Pair> responses, int most) {
        List<Pair> messages = new ArrayList<>();
        while (messages.size() < most) {
            Pair next = responses.get();
            if (!next.theirs().status().isEmpty()) {
                break;
            }
            messages.add(next);
        }
        return messages;
    }

    private void acknowledge(Delivery delivery, String payload) {
        JsonNode consumer = both.state().consumer(delivery.consumer());
        boolean takesAcks = !consumer.at("/config/ack_policy").asString().equals("none");
        boolean givesUp = payload.equals("-NAK") && isLast(delivery, consumer);
        if (takesAcks && (!givesUp || spaceOf(consumer) > 0)) {
            both.acknowledge(delivery.message(), payload);
            if (givesUp) {
                pull(new Pull(delivery.consumer(), 1, 0)); // nats-server gives up only when it would redeliver
            }
        }
    }

    private boolean isLast(Delivery delivery, JsonNode consumer) {
        int max = consumer.at("/config/max_deliver").asInt();
        return max > 0 && deliveries.stream().filter(delivery::isOfSameMessage).count() >= max;
    }

    private void expireByTtl(String subject) {
        JsonNode config = both.state().config();
        if (config.has("subject_delete_marker_ttl")
                && config.path("max_msgs_per_subject").asInt() != 1) {
            return; // the TTL would be raised to that of the markers
        }
        JsonNode ack = publish(new Publish(subject, List.of("Nats-TTL: 1s"), 1), List.of())
                .json();
        if (!ack.has("error")) {
            String get = "{'seq':" + ack.path("seq") + '}';
            both.awaitOnBoth(
                    "the message expires",
                    server -> server.api("STREAM.MSG.GET." + STREAM, get).json().has("error"));
        }
    }

    private void expireByAge() {
        if (both.configure("UPDATE", STREAM, streamFields + ",'max_age':100000000")) {
            both.awaitOnBoth(
                    "all messages expire",
                    server -> server.api("STREAM.INFO." + STREAM, "")
                                    .json()
                                    .at("/state/messages")
                                    .asInt()
                            == 0);
            both.configure("UPDATE", STREAM, streamFields + ",'duplicate_window':" + HOURS_10);
        }
    }

    private boolean survivesRestart() {
        return both.state().config().path("storage").asString().equals("file");
    }
}
