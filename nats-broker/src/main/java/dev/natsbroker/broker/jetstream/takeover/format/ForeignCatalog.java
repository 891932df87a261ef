package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.model.Names;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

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
}
