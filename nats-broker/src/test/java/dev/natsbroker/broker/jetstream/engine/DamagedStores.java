package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.engine.encryption.EncryptedDisks;
import dev.natsbroker.broker.jetstream.store.StoreDamage;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A store with all that there can be, left by a server that was stopped or killed, to be damaged again and again. */
final class DamagedStores {
    /** What stands in front of the subject: a record's header, in the journal after that of an entry. */
    private static final int RECORD_HEADER = 32;

    private static final int ENTRY_HEADER = 13;
    private static final int BLOCK_HEADER = 56;
    private static final int SECTOR = 512;

    /** The streams, and a subject of each that has no message. */
    private static final Map<String, String> FREE_SUBJECTS = new LinkedHashMap<>(Map.of(
            "LOG", "log.new", "KV_B", "$KV.B.new", "OBJ_O", "$O.O.C.new", "WORK", "work.new", "IDLE", "idle.new"));

    final boolean isEncrypted;
    private final SampleStore sample;
    private final SimulatedDisk left;

    /** What the streams held at the end. */
    final Map<String, StreamSnapshot> before;

    final Map<String, ConsumerView> consumers;

    /** The messages that were lost earlier. */
    final Map<String, Set<Long>> lostBefore = new TreeMap<>();

    /** The streams at their last checkpoints: what follows stands in the journal. */
    private final Map<String, StreamSnapshot> checkpointed = new TreeMap<>();

    /** The content of the files that hold messages. */
    private final Map<Path, String> contents = new HashMap<>();

    DamagedStores(long seed, boolean killed, boolean isEncrypted) throws IOException {
        this.isEncrypted = isEncrypted;
        Random random = new Random(seed);
        SimulatedDisk disk = new SimulatedDisk(seed);
        sample = new SampleStore(disk, Instant.parse("2026-11-25T12:00:00Z"), seed, isEncrypted);
        sample.createStreams();
        sample.work(0, 100 + random.nextInt(50));
        sample.clock.setBy(Duration.ofMinutes(-10)); // which the streams note
        loseOne(disk);
        sample.work(200, 250 + random.nextInt(150));
        EngineLife server = sample.server();
        before = snapshots(server);
        consumers = SampleStore.consumers(server);
        FREE_SUBJECTS.keySet().forEach(stream -> lostBefore.put(stream, lost(server, stream)));
        if (!killed) {
            server.stop();
        }
        left = server.disk.image(false);
        noteCheckpoints();
        for (Path path : left.files(DamagedStores::holdsMessages)) {
            contents.put(path, new String(StoreWound.read(contentOf(left), path), StandardCharsets.ISO_8859_1));
        }
    }

    private Disk contentOf(SimulatedDisk disk) throws IOException {
        return isEncrypted ? EncryptedDisks.ofStore(disk, EngineLife.STORE.resolve("jetstream")) : disk;
    }

    /** A segment that is rewritten counts from the next checkpoint on. */
    private static boolean holdsMessages(Path path) {
        return path.getFileName().toString().matches("\\d+\\.seg|.*\\.journal");
    }

    /** Restarts the server with a message that is damaged, so that the store remembers a loss. */
    private void loseOne(SimulatedDisk disk) throws IOException {
        sample.server().stop();
        SimulatedDisk stopped = disk.image(false);
        for (Path path : stopped.files(file -> file.toString().contains("+l+o+g" + File.separator + "msgs")
                && file.toString().endsWith(".seg"))) {
            int at = new String(StoreWound.read(contentOf(stopped), path), StandardCharsets.ISO_8859_1)
                    .indexOf("log message 7;");
            if (at >= 0) {
                try (DiskFile file = contentOf(stopped).open(path)) {
                    file.write(ByteBuffer.wrap(new byte[] {'d'}), at);
                    file.force();
                }
            }
        }
        sample.restart(stopped);
        snapshots(sample.server()); // finds it
    }

    private void noteCheckpoints() throws IOException {
        SimulatedDisk disk = left.copy();
        Path journal = EngineLife.STORE.resolve("jetstream/journal");
        List<Path> files = new ArrayList<>(disk.files(path -> path.startsWith(journal)));
        for (int i = files.size() - 1; i >= 0; i--) {
            disk.delete(files.get(i));
        }
        EngineLife life = start(disk);
        checkpointed.putAll(snapshots(life));
    }

    /** The disk as the server has left it, to be damaged. */
    SimulatedDisk left() {
        return left.copy();
    }

    EngineLife start(SimulatedDisk disk) throws IOException {
        return sample.start(disk);
    }

    /** Whether a message that was there can still be read from any place that has to hold it. */
    boolean stands(String stream, long sequence, StoreWound wound) {
        MessageView message =
                Objects.requireNonNull(before.get(stream)).messages().get(sequence);
        String text = message.subject() + message.headers() + message.payload();
        boolean isInJournal = sequence > lastOfCheckpoint(stream);
        for (Map.Entry<Path, String> file : contents.entrySet()) {
            boolean isJournal = file.getKey().toString().endsWith(".journal");
            int header = isJournal ? ENTRY_HEADER + RECORD_HEADER : RECORD_HEADER;
            int at = isJournal && !isInJournal ? -1 : file.getValue().indexOf(text);
            while (at >= 0) {
                if (wound.spares(file.getKey(), at - header, at + text.length())) {
                    return true;
                }
                at = file.getValue().indexOf(text, at + 1);
            }
        }
        return false;
    }

    private long lastOfCheckpoint(String stream) {
        return Objects.requireNonNull(checkpointed.get(stream)).messages().lastKey();
    }

    /** Whether only the journal tells that a message was deleted. */
    boolean wasDeletedLate(String stream, long sequence) {
        return sequence > lastOfCheckpoint(stream)
                || Objects.requireNonNull(checkpointed.get(stream)).messages().containsKey(sequence);
    }

    /** Whether the journal's last block is wiped out: nothing is left then that tells of it, or of those before it that are, too. */
    boolean isSilent(StoreWound wound) {
        String content = contents.getOrDefault(wound.path(), "");
        if (!wound.isOf(StoreWound.Kind.JOURNAL) || wound.how() == StoreWound.How.BIT) {
            return false;
        }
        ByteBuffer bytes = ByteBuffer.wrap(content.getBytes(StandardCharsets.ISO_8859_1));
        long generation =
                Long.parseLong(String.valueOf(wound.path().getFileName()).substring(0, 16), 16);
        int last = 0;
        for (int at = SECTOR; at < bytes.capacity(); at += SECTOR) {
            if (bytes.getLong(at + 8) == generation && bytes.getLong(at + 24) == at) {
                last = at;
            }
        }
        return !wound.spares(wound.path(), last, last + BLOCK_HEADER);
    }

    /** What was published with that sequence; null if nothing was. */
    String published(String stream, long sequence) {
        return Objects.requireNonNull(sample.published.get(stream)).get(sequence);
    }

    /** Publishes two messages to each stream; returns the sequences that they got. */
    Map<String, List<Long>> publishMore(EngineLife to) {
        Map<String, List<Long>> sequences = new TreeMap<>();
        FREE_SUBJECTS.forEach((stream, subject) -> sequences.put(
                stream,
                List.of(
                        SampleStore.publish(to, stream, subject + 1, "", "new 1"),
                        SampleStore.publish(to, stream, subject + 2, "", "new 2"))));
        return sequences;
    }

    StreamSnapshot snapshot(EngineLife life, String name) {
        StreamSnapshot.of(SampleStore.stream(life, name)); // finds what is damaged
        return StreamSnapshot.of(SampleStore.stream(life, name));
    }

    Map<String, StreamSnapshot> snapshots(EngineLife life) {
        Map<String, StreamSnapshot> all = new TreeMap<>();
        life.served().snapshot().forEach(entry -> all.put(entry.name(), snapshot(life, entry.name())));
        return all;
    }

    /** The sequences that the stream's state tells as lost. */
    Set<Long> lost(EngineLife life, String name) {
        StoreDamage damage = SampleStore.stream(life, name).store().damage();
        return new TreeSet<>(damage == null ? List.of() : damage.sequences());
    }
}
