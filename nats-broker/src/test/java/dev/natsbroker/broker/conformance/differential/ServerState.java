package dev.natsbroker.broker.conformance.differential;

import static dev.natsbroker.broker.conformance.differential.Operation.MIRROR;
import static dev.natsbroker.broker.conformance.differential.Operation.STREAM;

import java.util.List;
import java.util.stream.LongStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** The infos of a scenario's stream, its mirror and its consumers on one server. What does not exist is a missing node. */
record ServerState(JsonNode stream, JsonNode mirror, List<JsonNode> consumers) {
    static final ServerState EMPTY = new ServerState(MissingNode.getInstance(), MissingNode.getInstance(), List.of());

    static ServerState of(Endpoint server, List<String> streams) {
        return new ServerState(
                info(server, STREAM),
                streams.contains(MIRROR) ? info(server, MIRROR) : MissingNode.getInstance(),
                server.api("CONSUMER.LIST." + STREAM, "")
                        .json()
                        .path("consumers")
                        .valueStream()
                        .toList());
    }

    private static JsonNode info(Endpoint server, String stream) {
        return server.api("STREAM.INFO." + stream, "{'subjects_filter':'>','deleted_details':true}")
                .json();
    }

    JsonNode info(String name) {
        return name.equals(MIRROR) ? mirror : stream;
    }

    JsonNode config() {
        return stream.path("config");
    }

    /** The sequences of the stream's messages. */
    List<Long> sequences() {
        JsonNode state = stream.path("state");
        List<Long> deleted =
                state.path("deleted").valueStream().map(JsonNode::asLong).toList();
        return LongStream.rangeClosed(
                        state.path("first_seq").asLong(), state.path("last_seq").asLong())
                .boxed()
                .filter(sequence -> sequence > 0 && !deleted.contains(sequence))
                .toList();
    }

    JsonNode consumer(String name) {
        return consumers.stream()
                .filter(info -> info.path("name").asString().equals(name))
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    Observation observation() {
        Observation seen = new Observation().add(STREAM, stream).add(MIRROR + "/state", mirror.path("state"));
        consumers.forEach(info -> seen.add("consumer/" + info.path("name").asString(), info));
        return seen;
    }
}
