package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.s2.S2Block;
import dev.natsbroker.broker.s2.S2Exception;
import dev.natsbroker.broker.s2.S2Reader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.DateTimeException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Replays the Raft log of nats-server's meta group. Its snapshot is an S2 block of a JSON array, and each command has the JSON of one assignment. Used once. */
final class MetaLogReplay implements ForeignRaftLog.StateMachine {
    private static final int ASSIGN_STREAM = 0;
    private static final int ASSIGN_CONSUMER = 1;
    private static final int REMOVE_STREAM = 2;
    private static final int REMOVE_CONSUMER = 3;
    private static final int ASSIGN_COMPRESSED_CONSUMER = 9;
    private static final int UPDATE_STREAM = 11;

    private final ForeignFolder folder;
    private final Map<String, AssignedStream> streams = new TreeMap<>();
    private final Map<String, Map<String, ForeignConsumer>> consumers = new HashMap<>();
    private final Map<String, String> groups = new HashMap<>();
    private final Map<String, List<String>> peers = new HashMap<>();

    MetaLogReplay(ForeignFolder folder) {
        this.folder = folder;
    }

    ForeignCatalog run() throws IOException {
        folder.key(); // a wrong key must not pass for damage
        ForeignRaftLog log = new ForeignRaftLog(folder);
        try {
            log.replay(this);
        } catch (S2Exception | JacksonException | GoJsonException | DateTimeException e) {
            throw new ForeignDamageException(folder.path(), "has an unreadable entry at index " + log.index());
        }
        return new ForeignCatalog(
                log.term(),
                log.index(),
                streams.values().stream()
                        .map(stream -> stream.with(consumersOf(stream.label()).values()))
                        .toList(),
                groups,
                peers);
    }

    @Override
    public void restore(byte[] snapshot) {
        for (JsonNode stream :
                GoJson.tree(S2Block.unpack(snapshot, 0, snapshot.length, ForeignFolder.FILE_BYTES_MAX))) {
            assignStream(stream);
            stream.path("Consumers").forEach(consumer -> assignConsumer(labelOf(stream), consumer));
        }
    }

    @Override
    public void apply(int operation, FieldReader arguments) throws IOException {
        byte[] data = arguments.rest();
        JsonNode json = GoJson.tree(operation == ASSIGN_COMPRESSED_CONSUMER ? decompressed(data) : data);
        switch (operation) {
            case ASSIGN_STREAM, UPDATE_STREAM -> assignStream(json);
            case REMOVE_STREAM -> {
                streams.remove(labelOf(json));
                consumers.remove(labelOf(json));
                peers.remove(labelOf(json));
            }
            case ASSIGN_CONSUMER, ASSIGN_COMPRESSED_CONSUMER -> assignConsumer(labelOf(json), json);
            case REMOVE_CONSUMER ->
                consumersOf(labelOf(json)).remove(json.path("name").asString(""));
            default -> throw new ForeignDamageException(folder.path(), "has the unknown operation " + operation);
        }
    }

    private static byte[] decompressed(byte[] packed) {
        S2Reader reader = new S2Reader();
        reader.add(packed, 0, packed.length);
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        for (byte[] chunk = reader.next();
                chunk.length > 0 && plain.size() < ForeignFolder.FILE_BYTES_MAX;
                chunk = reader.next()) {
            plain.writeBytes(chunk);
        }
        return plain.toByteArray();
    }

    private void assignStream(JsonNode json) {
        streams.put(
                labelOf(json),
                new AssignedStream(
                        accountOf(json),
                        ForeignFolder.timeOf(json.path("created")),
                        ForeignStream.configOf(json.path("stream")),
                        List.of()));
        // A group that is being moved also lists the peers that it is to have.
        peers.put(
                labelOf(json),
                json.path("group").findValues("peers").stream()
                        .flatMap(JsonNode::valueStream)
                        .map(peer -> peer.asString(""))
                        .distinct()
                        .toList());
    }

    private void assignConsumer(String stream, JsonNode json) {
        String name = json.path("name").asString("");
        groups.put(stream + name, json.path("group").path("name").asString(""));
        consumersOf(stream).put(name, ForeignConsumer.of(name, json.path("created"), json.path("consumer")));
    }

    private Map<String, ForeignConsumer> consumersOf(String stream) {
        return consumers.computeIfAbsent(stream, label -> new TreeMap<>());
    }

    /** A consumer's assignment names its stream, and a stream's has its configuration in the same field. */
    private static String labelOf(JsonNode assignment) {
        JsonNode stream = assignment.path("stream");
        return ForeignFolder.label(
                accountOf(assignment), (stream.isObject() ? stream.path("name") : stream).asString(""));
    }

    /** A request through a service import belongs to the exporting account. */
    private static String accountOf(JsonNode assignment) {
        JsonNode client = assignment.path("client");
        return client.path(client.has("svc") ? "svc" : "acc").asString("");
    }
}
