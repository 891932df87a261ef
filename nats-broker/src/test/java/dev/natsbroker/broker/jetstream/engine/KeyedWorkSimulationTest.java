package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.FileStoreOptions;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;

/** The rules of {@link KeyedWorkModel} on one server that is killed, or loses power, between any two steps of its threads. */
class KeyedWorkSimulationTest implements KeyedWorkModel.Servers {
    private static final EngineLife.Shape SHAPE = new EngineLife.Shape(
            2,
            true,
            new JournalOptions(1 << 13, 2048, 1024, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
            new FileStoreOptions(4096, 1024, 1 << 16, 2, IndexSizes.TINY));

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final Map<String, BiConsumer<String, String>> inboxes = new HashMap<>();
    private final Random random = new Random();
    private BiConsumer<String, String> deliveries = (reply, payload) -> {};
    private EngineLife server;

    @Sweep(20)
    void shouldKeepOrderAndEachPoisonMessageInOnePlace(long seed) throws IOException {
        random.setSeed(seed);
        SimulatedDisk disk = new SimulatedDisk(seed);
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        start(disk);
        KeyedWorkModel model = new KeyedWorkModel(this, random);
        model.create(1, seed % 2 == 0 ? "limits" : "workqueue");

        withCrashes(150, model::work);
        model.auditDeadLetters();
        withCrashes(40, () -> {
            model.redrive();
            model.work();
        });

        model.auditRedrive();
        server.stop();
    }

    private void withCrashes(int steps, Runnable action) throws IOException {
        for (int step = 0; step < steps; step++) {
            action.run();
            clock.advance(Duration.ofMillis(random.nextInt(60)));
            for (int moves = random.nextInt(6); moves > 0; moves--) {
                server.moveLanes();
                server.moveDevice(random);
            }
            assertThat(server.troubles).isEmpty();
            if (random.nextInt(10) == 0) {
                SimulatedDisk left = server.disk.image(random.nextBoolean());
                server.close();
                start(left);
            }
        }
    }

    private void start(SimulatedDisk disk) throws IOException {
        server = new EngineLife(
                disk,
                clock,
                SHAPE,
                random.nextLong(),
                heard -> inboxes.getOrDefault(heard.subject(), deliveries)
                        .accept(String.valueOf(heard.reply()), heard.payload()));
        server.start();
    }

    @Override
    public void ask(String subject, String body, BiConsumer<String, String> answers) {
        String inbox = "_R." + inboxes.size();
        inboxes.put(inbox, answers);
        deliveries = subject.contains(".NEXT.") ? answers : deliveries;
        server.publish(subject, inbox, "", body.replace('\'', '"'));
    }

    @Override
    public void run(Duration time) {
        server.settle();
        clock.advance(time);
        server.settle();
    }
}
