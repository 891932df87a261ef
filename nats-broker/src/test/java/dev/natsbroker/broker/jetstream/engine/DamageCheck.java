package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.engine.StoreWound.Kind;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Starts a server over a damaged store, looks at what it serves, lets it go on, and starts it once more. */
final class DamageCheck {
    private final DamagedStores stores;
    private final StoreWound wound;
    private final boolean isSilent;
    private final Map<String, Set<Long>> lost = new TreeMap<>();

    DamageCheck(DamagedStores stores, StoreWound wound) {
        this.stores = stores;
        this.wound = wound;
        this.isSilent = stores.isSilent(wound);
    }

    /** @param killed whether the server ends with a kill before its second start */
    void run(SimulatedDisk disk, boolean killed) throws IOException {
        EngineLife server = stores.start(disk);
        assertThat(server.unreadable()).isEmpty();
        Map<String, StreamSnapshot> found = stores.snapshots(server);
        server.reportDamage();
        assertThat(found.keySet()).isEqualTo(stores.before.keySet());
        found.keySet().forEach(stream -> check(server, stream, found.get(stream)));
        checkConsumers(server);
        int told = server.log.size();
        server.reportDamage();
        assertThat(server.log).as("told twice").hasSize(told);

        Map<String, List<Long>> added = stores.publishMore(server);
        added.forEach((stream, sequences) -> {
            long last = (isSilent ? found : stores.before).get(stream).last();
            assertThat(sequences.get(0)).as("new in " + stream).isGreaterThan(last);
            assertThat(sequences.get(1)).as("new in " + stream).isGreaterThan(sequences.get(0));
        });
        Map<String, StreamSnapshot> after = stores.snapshots(server);
        after.forEach((stream, snapshot) -> assertThat(snapshot.messages())
                .as("added to " + stream)
                .hasSize(found.get(stream).messages().size() + 2)
                .containsAllEntriesOf(found.get(stream).messages()));
        if (!killed) {
            server.stop();
        }
        checkAgain(stores.start(disk.image(false)), after, killed);
    }

    private void check(EngineLife server, String stream, StreamSnapshot after) {
        StreamSnapshot before = stores.before.get(stream);
        after.checkConsistency(SampleStore.stream(server, stream));
        Set<Long> missing = new TreeSet<>(before.messages().keySet());
        missing.removeAll(after.messages().keySet());
        assertThat(missing)
                .as("lost from " + stream + " without need")
                .noneMatch(sequence -> !isSilent && stores.stands(stream, sequence, wound));
        after.messages().forEach((sequence, message) -> {
            if (before.messages().containsKey(sequence)) {
                assertThat(message).isEqualTo(before.messages().get(sequence));
            } else {
                assertThat(message.text())
                        .as("invented in " + stream + " at " + sequence)
                        .isEqualTo(stores.published(stream, sequence));
                assertThat(isSilent || server.troubles.stream().anyMatch(line -> line.contains("may reappear")))
                        .as(stream + ": " + message + " is back, and nothing told: " + server.troubles)
                        .isTrue();
            }
        });
        Set<Long> counted = stores.lost(server, stream);
        lost.put(stream, counted);
        missing.removeAll(counted);
        if (!missing.isEmpty() && !isSilent) {
            assertThat(server.troubles)
                    .as("not told: " + missing + " of " + stream)
                    .anyMatch(line -> line.contains("may be lost") && isAbout(line, stream));
        }
        Set<Long> wrong = new TreeSet<>(counted);
        wrong.removeAll(stores.lostBefore.get(stream));
        wrong.removeIf(sequence -> !after.messages().containsKey(sequence)
                && (before.messages().containsKey(sequence) || stores.wasDeletedLate(stream, sequence)));
        assertThat(wrong)
                .as("counted as lost in " + stream + ", but are there or were deleted")
                .isEmpty();
        if (!stores.lostBefore.get(stream).containsAll(counted)) {
            assertThat(errorsOf(server, stream))
                    .as("nothing told of " + counted)
                    .isNotEmpty();
        }
    }

    /** The journal's own lines are about all streams. */
    private static boolean isAbout(String line, String stream) {
        return line.contains("> " + stream + "'") || line.startsWith("JetStream: The journal in");
    }

    private static List<String> errorsOf(EngineLife server, String stream) {
        return server.log.stream()
                .filter(line -> line.startsWith("ERROR") && line.contains("> " + stream + "'"))
                .toList();
    }

    private void checkConsumers(EngineLife server) {
        Map<String, ConsumerView> found = SampleStore.consumers(server);
        assertThat(found.keySet()).isEqualTo(stores.consumers.keySet());
        if (!wound.isOf(Kind.JOURNAL) || server.troubles.isEmpty() && !isSilent) {
            stores.consumers.forEach((name, before) -> {
                StreamStore store = SampleStore.stream(server, name.substring(0, name.indexOf(' ')))
                        .store();
                assertThat(before.problemOf(
                                found.get(name),
                                before.config(),
                                store.firstSequence(),
                                sequence -> store.read(sequence, new StoredMessage())))
                        .as("consumer " + name)
                        .isNull();
            });
        }
    }

    private static Set<Long> difference(StreamSnapshot one, StreamSnapshot other) {
        Set<Long> both = new TreeSet<>(one.messages().keySet());
        both.addAll(other.messages().keySet());
        both.removeIf(sequence ->
                one.messages().containsKey(sequence) && other.messages().containsKey(sequence));
        return both;
    }

    private boolean isOfKnown(String line) {
        return lost.entrySet().stream()
                .anyMatch(each -> each.getValue().stream()
                        .anyMatch(sequence -> line.contains("> " + each.getKey() + "': Message " + sequence + " ")));
    }

    /** @param killed whether nothing has noted what was found since the first start */
    private void checkAgain(EngineLife again, Map<String, StreamSnapshot> before, boolean killed) {
        Map<String, StreamSnapshot> found = stores.snapshots(again);
        again.reportDamage();
        // A sector stays as it is on the disk, and each start that reads it says so.
        again.log.removeIf(line -> line.contains("the sector at offset"));
        again.troubles.removeIf(line -> line.contains("the sector at offset"));
        assertThat(again.troubles).as("second start").allMatch(line -> killed && isOfKnown(line));
        assertThat(again.log).as("second start").noneMatch(line -> line.startsWith("WARN"));
        before.forEach((stream, snapshot) -> {
            assertThat(difference(found.get(stream), snapshot))
                    .as("back or gone in " + stream + " at the second start")
                    .isEmpty();
            assertThat(found.get(stream).messages()).as("second start").isEqualTo(snapshot.messages());
            assertThat(stores.lost(again, stream)).as("second start").isEqualTo(lost.get(stream));
        });
    }
}
