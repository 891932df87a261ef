package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.IndexSizes;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.ThreadCounts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** One server that is killed, or loses power, between any two steps of its threads, and may stay down for seconds. */
public final class CrashingServer implements FaultyServers {
    private static final EngineLife.Shape SHAPE = new EngineLife.Shape(
            2,
            true,
            new JournalOptions(1 << 13, 2048, 1024, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
            new FileStoreOptions(4096, 1024, 1 << 16, 2, IndexSizes.TINY));

    public final Random random;

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final Map<String, Consumer<Answer>> inboxes = new HashMap<>();
    private final EngineLife.Shape shape;
    private final ThreadCounts lanes;
    private final Map<String, Runnable> exported = new TreeMap<>();
    private final List<EngineLife.Heard> leaving = new ArrayList<>();
    private EngineLife server;
    private int crashes;

    public CrashingServer(long seed, boolean isEncrypted) throws IOException {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.shape = SHAPE.encrypted(isEncrypted);
        this.lanes = new ThreadCounts(seed, "lanes");
        SimulatedDisk disk = new SimulatedDisk(seed);
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        this.server = start(disk);
    }

    private EngineLife start(SimulatedDisk disk) {
        EngineLife life = new EngineLife(
                disk, clock, shape.withLanes(lanes.nextOr(shape.lanes())), random.nextLong(), this::hear);
        try {
            life.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        exported.replaceAll((subject, former) -> life.listenTo(subject));
        return life;
    }

    private void hear(EngineLife.Heard heard) {
        if (!heard.inbox().startsWith("_R.")) {
            leaving.add(heard);
            return;
        }
        String reply = Objects.requireNonNullElse(heard.reply(), "");
        Objects.requireNonNull(inboxes.get(heard.inbox())).accept(new Answer(reply, heard.headers(), heard.payload()));
    }

    @Override
    public void withFaults(int steps, List<String> streams, Runnable action) {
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
                crashes++;
                clock.advance(Duration.ofSeconds(random.nextInt(5) == 0 ? 3 : 0));
                server = start(left);
            }
        }
    }

    @Override
    public void ask(String subject, List<String> headers, String body, Consumer<Answer> answers) {
        publish(subject, "_R." + inboxes.size(), headers, body, answers);
    }

    @Override
    public void publish(String subject, String inbox, List<String> headers, String body, Consumer<Answer> answers) {
        inboxes.put(inbox, answers);
        String block = headers.isEmpty() ? "" : "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n";
        server.publish(subject, inbox, block, body.replace('\'', '"'));
    }

    @Override
    public void send(String subject, byte[] payload, Consumer<Answer> answers) {
        String inbox = "_R." + inboxes.size();
        inboxes.put(inbox, answers);
        server.publish(subject, inbox, "", payload);
    }

    /** Collects the messages of a subject for {@link #takeExported}. */
    void export(String subject) {
        exported.computeIfAbsent(subject, server::listenTo);
    }

    void endExport(String subject) {
        Optional.ofNullable(exported.remove(subject)).ifPresent(Runnable::run);
    }

    List<EngineLife.Heard> takeExported() {
        List<EngineLife.Heard> taken = List.copyOf(leaving);
        leaving.clear();
        return taken;
    }

    void forward(EngineLife.Heard heard, String to) {
        server.forward(heard, to);
    }

    /** Takes a snapshot of the disk; the result restarts the server on it. */
    Runnable snapshot() {
        SimulatedDisk snapshot = server.disk.copy();
        return () -> {
            server.close();
            clock.advance(Duration.ofSeconds(1));
            server = start(snapshot.copy());
        };
    }

    @Override
    public void run(Duration time) {
        server.settle();
        clock.advance(time);
        server.settle();
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public long faults() {
        return crashes;
    }

    JetStreamAccount account() {
        return server.served();
    }

    /** Changes a stream on its lane, behind the API, and then stops and starts the server. */
    void restartAfter(String stream, Consumer<StreamConsumers> change) {
        StreamEntry entry = account().snapshot().stream()
                .filter(each -> each.name().equals(stream))
                .findAny()
                .orElseThrow();
        CompletableFuture<Boolean> changed = entry.ask(consumers -> {
            change.accept(consumers);
            return true;
        });
        server.settle();
        assertThat(changed).isCompletedWithValue(true);
        stop();
        server = start(server.disk.image(false));
    }

    public void stop() {
        assertThat(server.troubles).isEmpty();
        server.stop();
    }
}
