package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.Names;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumerState.Unacknowledged;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.s2.S2Block;
import dev.natsbroker.broker.s2.S2Exception;
import dev.natsbroker.broker.s2.S2Reader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/**
 * The streams and consumers of a nats-server cluster, as one member's meta group knows them. Only the meta group knows memory streams, and what was
 * deleted while a member was down.
 *
 * @param term the term of the last entry
 * @param index the index of the last entry
 * @param groups the names of the consumers' Raft groups, by the label of the stream followed by the name of the consumer
 * @param peers the short hashes of the members that have a replica, by the label of the stream
 */
public record ForeignCatalog(
        long term,
        long index,
        List<AssignedStream> streams,
        Map<String, String> groups,
        Map<String, List<String>> peers) {
    /** Orders the catalogs of the members, the newest last. */
    public static final Comparator<ForeignCatalog> AGE =
            Comparator.comparingLong(ForeignCatalog::term).thenComparingLong(ForeignCatalog::index);

    private static final int PEER_ID_BYTES = 8;

    /** Reads the last snapshot and the log after it. Blocks on disk I/O. */
    public static ForeignCatalog read(ForeignFolder metaGroup) throws IOException {
        return new MetaLogReplay(metaGroup).run();
    }

    public boolean lists(String label) {
        return peers.containsKey(label);
    }

    /** The labels of the streams of which the member with this short hash has a replica. */
    public List<String> streamsOn(String peer) {
        return streams.stream()
                .map(AssignedStream::label)
                .filter(label -> peers.getOrDefault(label, List.of()).contains(peer))
                .toList();
    }

    /**
     * A stream of this catalog whose consumers have this member's states, from their files and their Raft logs. Blocks on disk I/O.
     *
     * @param stored the consumers that have files
     */
    public AssignedStream withStates(
            AssignedStream stream, List<ForeignConsumer> stored, ForeignFolder metaGroup, Consumer<String> damage)
            throws IOException {
        Map<String, ForeignConsumer> consumers = stream.with(stored).consumersByName();
        for (ForeignConsumer assigned : stream.consumers()) {
            ForeignConsumerState state =
                    consumers.getOrDefault(assigned.name(), assigned).state();
            String group = groups.getOrDefault(stream.label() + assigned.name(), "");
            try {
                state = Names.isValid(group)
                        ? new ConsumerLogReplay(metaGroup.siblingGroup(group), assigned.config()).run(state)
                        : state;
            } catch (ForeignDamageException e) {
                damage.accept(e.getMessage() + ": consumer '" + assigned.name() + "' may redeliver its last messages");
            }
            if (state != null || consumers.containsKey(assigned.name())) {
                consumers.put(assigned.name(), assigned.with(state));
            }
        }
        return stream.with(consumers.values());
    }

    /** The short hashes of the members' names, from {@code peers.idx}: cluster size u32, number u32, ids. Blocks on disk I/O. */
    public static List<String> peersOf(ForeignFolder metaGroup) throws IOException {
        Path file = metaGroup.path().resolve("peers.idx");
        try {
            return peersIn(new FieldReader(file, metaGroup.read(file)));
        } catch (ForeignDamageException e) {
            throw new TakeoverException(
                    e.getMessage() + ", so the members of the cluster are unknown: copy the file from another member");
        }
    }

    private static List<String> peersIn(FieldReader in) throws IOException {
        in.skip(Integer.BYTES);
        List<String> peers = new ArrayList<>();
        for (long count = in.fixed(Integer.BYTES); count > 0; count--) {
            peers.add(in.text(PEER_ID_BYTES));
        }
        return peers;
    }

    /** Replays the Raft log of nats-server's meta group. Its snapshot is an S2 block of a JSON array, and each command has the JSON of one assignment. Used once. */
    private static final class MetaLogReplay implements ForeignRaftLog.StateMachine {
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
                            .map(stream ->
                                    stream.with(consumersOf(stream.label()).values()))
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

    /** Applies the Raft log of a replicated consumer to its {@code o.dat}, which may lack the last deliveries and acks even after a clean stop. Used once. */
    private static final class ConsumerLogReplay implements ForeignRaftLog.StateMachine {
        private static final int DELIVERED = 7;
        private static final int ACKNOWLEDGED = 8;
        private static final int RESET = 18;

        private final ForeignFolder group;
        private final ConsumerConfig config;
        private final NavigableMap<Long, Unacknowledged> pending = new TreeMap<>();
        private final Map<Long, Long> redelivered = new TreeMap<>();
        private ForeignConsumerState start = ForeignConsumerState.NONE;
        private long deliveredConsumer;
        private long deliveredStream;
        private boolean hasSettled;

        ConsumerLogReplay(ForeignFolder group, ConsumerConfig config) {
            this.group = group;
            this.config = config;
        }

        /** Returns null if neither the file nor the log has a state. */
        @Nullable
        ForeignConsumerState run(@Nullable ForeignConsumerState stored) throws IOException {
            startWith(Objects.requireNonNullElse(stored, ForeignConsumerState.NONE));
            new ForeignRaftLog(group).replay(this);
            if (deliveredStream < 0) {
                return null;
            }
            Unacknowledged first = pending.isEmpty()
                    ? new Unacknowledged(deliveredStream + 1, deliveredConsumer + 1, 0)
                    : pending.firstEntry().getValue();
            long floorConsumer = Math.max(start.floorConsumer(), hasSettled ? first.consumerSequence() - 1 : 0);
            long floorStream = floorConsumer > start.floorConsumer() ? first.sequence() - 1 : start.floorStream();
            return new ForeignConsumerState(
                    floorConsumer,
                    floorStream,
                    deliveredConsumer,
                    deliveredStream,
                    List.copyOf(pending.values()),
                    redelivered);
        }

        private void startWith(ForeignConsumerState state) {
            start = state;
            deliveredConsumer = state.deliveredConsumer();
            deliveredStream = state.deliveredStream();
            pending.clear();
            state.pending().forEach(message -> pending.put(message.sequence(), message));
            redelivered.clear();
            redelivered.putAll(state.redelivered());
        }

        @Override
        public void restore(byte[] snapshot) throws IOException {
            ForeignConsumerState state = ForeignConsumerState.read(new FieldReader(group.path(), snapshot));
            if (ForeignConsumerState.PROGRESS.compare(state, start) > 0) {
                startWith(state);
            }
        }

        @Override
        public void apply(int operation, FieldReader arguments) throws IOException {
            switch (operation) {
                case DELIVERED ->
                    deliver(arguments.count(), arguments.count(), arguments.count(), arguments.signedVarint());
                case ACKNOWLEDGED -> {
                    arguments.skipVarints(1);
                    acknowledge(arguments.count());
                }
                case RESET -> startWith(ForeignConsumerState.startingAt(arguments.fixed(Long.BYTES)));
                default -> {} // pull requests, and messages that the filter skips again
            }
        }

        private void deliver(long consumerSequence, long sequence, long deliveries, long timeNanos) {
            Unacknowledged earlier = pending.get(sequence);
            if (config.ackPolicy() == AckPolicy.NONE) {
                hasSettled = true;
            } else if (sequence > deliveredStream) {
                pending.put(sequence, new Unacknowledged(sequence, consumerSequence, timeNanos));
            } else if (earlier != null) {
                pending.put(sequence, new Unacknowledged(sequence, earlier.consumerSequence(), timeNanos));
                if (deliveries > 1) {
                    redelivered.merge(sequence, deliveries - 1, Math::max);
                }
            }
            deliveredConsumer = Math.max(deliveredConsumer, consumerSequence);
            deliveredStream = Math.max(deliveredStream, sequence);
        }

        private void acknowledge(long sequence) {
            long from = config.ackPolicy() == AckPolicy.EXPLICIT ? sequence : 0;
            Set<Long> settled = pending.subMap(from, true, sequence, true).keySet();
            hasSettled |= !settled.isEmpty();
            settled.forEach(redelivered::remove);
            settled.clear();
        }
    }
}
