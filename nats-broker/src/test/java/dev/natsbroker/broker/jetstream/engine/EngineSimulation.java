package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.blob.BlobSizes;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.LogSource;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.ThreadCounts;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * One random history of a server with JetStream: some lives, each of which ends with a loss of power, a kill or a stop, at a random
 * operation of the disk; devices that are full or fail; clocks that are set. After each start everything that clients were told is compared with what is
 * there. The last life may have faults but no crash, and then has to get on by itself: see {@link EngineProgress}.
 */
final class EngineSimulation {
    private static final int LIVES = 4;
    /** Links of mirrors and sources wait up to two minutes between their attempts. */
    private static final int REST_SECONDS = 140;

    private static final int STEPS_ON_OTHER_LOGS = 150;
    private static final int STEPS_OF_LAST_LIFE = 100;

    private final Random random;
    private final ManualClock clock = new ManualClock(TrueTime.START);
    private final Map<String, StreamModel> streams = new TreeMap<>();
    private EngineLife.Shape shape;
    private final ThreadCounts lanes;
    private final EngineClient client;
    private SimulatedDisk disk;
    private boolean faulty;
    /** Whether the wall clock is set now and then, and how far it is ahead. */
    private final boolean hasBadClock;

    private int setting;
    private boolean hasReadErrors;

    EngineSimulation(long seed) throws IOException {
        random = new Random(seed * 0x9E37_79B9_7F4A_7C15L); // neighbours are to differ from the first number on
        boolean always = random.nextInt(4) != 0;
        int segment = 512 << random.nextInt(4);
        shape = new EngineLife.Shape(
                1 + random.nextInt(3),
                always,
                new JournalOptions(
                        4096 << random.nextInt(3),
                        1024 << random.nextInt(2),
                        512 << random.nextInt(3),
                        2 + random.nextInt(3),
                        random.nextInt(3),
                        SyncPolicy.ALWAYS,
                        Duration.ofSeconds(1),
                        BlobSizes.ofSeed(seed)),
                new FileStoreOptions(
                        segment, 128 << random.nextInt(3), 1 << 16, 1 + random.nextInt(3), IndexSizes.TINY));
        disk = new SimulatedDisk(random.nextLong());
        disk.offerUncached(seed % 2 == 0);
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        client = new EngineClient(random, clock, streams);
        hasBadClock = seed % 3 == 0;
        lanes = new ThreadCounts(seed, "lanes");
    }

    private EngineLife.Shape nextShape() {
        return shape.withLanes(lanes.nextOr(shape.lanes()));
    }

    /** What the client has done and heard. */
    List<String> story() {
        return client.story;
    }

    void run() throws IOException {
        runEncryptedFrom(LIVES);
    }

    /** Lets the disk fail its reads now and then. */
    void runWithReadErrors() throws IOException {
        hasReadErrors = true;
        run();
    }

    /** A third of the streams ask for compression. */
    EngineSimulation compressingSegments() {
        shape = shape.compressingSegments();
        return this;
    }

    /** The lives before {@code firstEncrypted} have no key. */
    void runEncryptedFrom(int firstEncrypted) throws IOException {
        for (int life = 0; life < LIVES; life++) {
            shape = shape.encrypted(life >= firstEncrypted);
            try (EngineLife server = start()) {
                compare(server);
                live(server);
            }
        }
        try (EngineLife server = start()) {
            compare(server);
            client.begin(server);
            waitForEverything(server);
            if (hasReadErrors || random.nextInt(3) == 0) { // it takes as long as the lives before
                liveOn(server);
            }
        }
    }

    private void liveOn(EngineLife server) {
        client.story.add("-- the last faults");
        faulty = random.nextInt(3) == 0;
        if (faulty) {
            disk.failForce(1 + random.nextInt(60));
        }
        for (int i = 0; i < STEPS_OF_LAST_LIFE; i++) {
            step(server);
        }
        checkProgress(server);
    }

    private void checkProgress(EngineLife server) {
        client.story.add("-- the faults end");
        disk.failForce(0);
        disk.failAllReads(false);
        disk.capacity(Long.MAX_VALUE);
        new EngineProgress(client, server, () -> {
                    settle(server);
                    clock.advance(Duration.ofSeconds(1));
                    settle(server);
                })
                .check();
        check(server);
    }

    /** One life without a crash, in which the streams write to other logs than the journals. */
    void runOn(LogSource logs) throws IOException {
        try (EngineLife server =
                new EngineLife(disk, clock, nextShape(), random.nextLong(), client, journals -> logs)) {
            server.start();
            client.begin(server);
            for (int i = 0; i < STEPS_ON_OTHER_LOGS; i++) {
                step(server);
            }
            disk.capacity(Long.MAX_VALUE);
            comeToRest(server);
            checkProgress(server);
        }
    }

    private void waitForEverything(EngineLife server) {
        boolean any = streams.values().stream().anyMatch(each -> each.kind.comesLater());
        if (!any || random.nextInt(3) != 0) { // it takes as long as all the rest
            return;
        }
        for (int i = 0; i < REST_SECONDS; i++) {
            settle(server);
            clock.advance(Duration.ofSeconds(1));
        }
        settle(server);
        client.requireEverything();
    }

    /** Starts the server, which may crash in the middle of that. */
    private EngineLife start() throws IOException {
        while (true) {
            EngineLife server = new EngineLife(disk, clock, nextShape(), random.nextLong(), client);
            boolean power = random.nextBoolean();
            if (random.nextInt(3) == 0) {
                disk.takeImageAfter(random.nextInt(80), power);
            }
            client.story.add("-- start");
            if (setting > 0 && random.nextInt(3) == 0) {
                setting--;
                client.setClock(false); // its battery is empty
            }
            server.start();
            if (!disk.isImageTaken()) {
                disk.takeImageAfter(Long.MAX_VALUE / 2, true);
                return server;
            }
            server.close();
            forgetWith(power);
            disk = disk.image(power);
        }
    }

    private void compare(EngineLife server) {
        if (!server.unreadable().isEmpty() || !server.troubles.isEmpty()) {
            throw new AssertionError("The server complains: " + server.unreadable() + server.troubles);
        }
        Map<String, StreamEntry> found = new TreeMap<>();
        server.served().snapshot().forEach(entry -> found.put(entry.name(), entry));
        for (StreamModel model : Map.copyOf(streams).values()) {
            StreamEntry entry = found.remove(model.name);
            if (entry == null && model.isInMemory()) {
                streams.remove(model.name);
            } else if (entry == null && model.phase == StreamModel.Phase.THERE) {
                throw new AssertionError("Stream " + model.name + " is lost");
            } else if (entry != null && (model.phase == StreamModel.Phase.GONE || model.isInMemory())) {
                throw new AssertionError("Stream " + model.name + " is back");
            } else if (entry == null) {
                streams.remove(model.name);
            } else {
                model.recovered(entry, streamOf(entry));
            }
        }
        if (!found.isEmpty()) {
            throw new AssertionError("Streams " + found.keySet() + " come from nowhere");
        }
        streams.values().stream()
                .filter(each -> each.kind == StreamKind.QUEUED)
                .forEach(each -> CopyCheck.requireQueued(each, streams.get(each.gatheredBy()), client.facts));
    }

    private static Stream streamOf(StreamEntry entry) {
        Stream stream = entry.stream();
        if (stream == null) {
            throw new AssertionError("Stream " + entry.name() + " is not open");
        }
        return stream;
    }

    private void live(EngineLife server) {
        boolean power = random.nextBoolean();
        boolean stopped = false;
        faulty = false;
        client.begin(server);
        if (random.nextInt(4) != 0) {
            disk.takeImageAfter(random.nextInt(400), power);
        }
        if (random.nextInt(5) == 0) {
            disk.failForce(1 + random.nextInt(60));
            faulty = true;
        }
        int steps = random.nextInt(160);
        for (int i = 0; i < steps && !disk.isImageTaken(); i++) {
            step(server);
        }
        disk.failAllReads(false);
        disk.capacity(Long.MAX_VALUE);
        if (!disk.isImageTaken() && random.nextBoolean()) {
            comeToRest(server);
            if (!faulty && !server.hasFailed() && random.nextBoolean()) {
                server.stop();
                stopped = !disk.isImageTaken();
            }
        }
        check(server);
        client.story.add("-- end: " + (power ? "power cut" : "kill") + (stopped ? " after a stop" : "")
                + (faulty ? ", faulty" : "") + (server.hasFailed() ? ", failed" : "")
                + (shape.syncAlways() ? "" : ", lazy"));
        forgetWith(power && !stopped);
        disk = disk.image(power);
    }

    private void forgetWith(boolean power) {
        if (power && !shape.syncAlways()) {
            streams.values().forEach(StreamModel::mayForget);
        }
    }

    private void step(EngineLife server) {
        if (random.nextInt(40) == 0) {
            boolean roomy = random.nextInt(3) != 0;
            disk.capacity(roomy ? Long.MAX_VALUE : disk.usedBytes() + random.nextInt(4000));
            client.facts.wasFull |= !roomy;
        }
        if (random.nextInt(25) == 0) {
            setClock();
        }
        if (hasReadErrors && random.nextInt(12) == 0) {
            disk.failAllReads(random.nextInt(3) == 0);
            faulty = true;
        }
        client.act();
        for (int i = random.nextInt(6); i > 0 && !disk.isImageTaken(); i--) {
            server.moveDevice(random);
            if (random.nextBoolean()) {
                client.moveLanes();
            }
        }
        check(server);
    }

    private void setClock() {
        if (hasBadClock) {
            boolean forward = setting < 1 || setting < 4 && random.nextBoolean();
            setting += forward ? 1 : -1;
            client.setClock(forward);
        }
    }

    private void comeToRest(EngineLife server) {
        for (int i = 0; i < 6; i++) {
            settle(server);
            clock.advance(Duration.ofMillis(700));
        }
        client.moveLanes();
        if (!faulty && !disk.isImageTaken()) {
            client.requireAnswers();
        }
    }

    private void settle(EngineLife server) {
        boolean moved = true;
        while (moved) {
            client.moveLanes();
            moved = server.moveDevice(random);
        }
    }

    private void check(EngineLife server) {
        if (hasReadErrors
                && server.troubles.stream()
                        .anyMatch(line ->
                                line.contains("failure to read") && line.matches("(?s).*(unreadable|lost).*"))) {
            throw new AssertionError("A failed read counts as a loss: " + server.troubles);
        }
        // A lane catches and logs what the models object to while they look at it.
        if (server.troubles.stream().anyMatch(line -> !faulty || line.contains("AssertionError"))) {
            throw new AssertionError("The server complains: " + server.troubles);
        }
    }
}
