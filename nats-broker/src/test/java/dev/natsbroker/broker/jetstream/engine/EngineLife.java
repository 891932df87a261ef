package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.EncryptionOptions;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamOptions;
import dev.natsbroker.broker.config.LimitOptions;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.api.ApiContext;
import dev.natsbroker.broker.jetstream.api.JetStreamApi;
import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.jetstream.cluster.PublishRights;
import dev.natsbroker.broker.jetstream.engine.disk.StorageParts;
import dev.natsbroker.broker.jetstream.engine.disk.UnreadableStream;
import dev.natsbroker.broker.jetstream.engine.encryption.EncryptedDisks;
import dev.natsbroker.broker.jetstream.engine.storage.FileStorage;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.LogSource;
import dev.natsbroker.broker.jetstream.journal.SteppedSync;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.ReadCache;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneHost;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.RouterPublishers;
import dev.natsbroker.broker.runtime.FairExecutor;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One life of a server with JetStream, from its start to its crash, over a simulated disk: the engine and its API, with one client, no
 * sockets and no threads. It stands still until it is moved, so that the same calls give the same history.
 */
final class EngineLife implements AutoCloseable {

    /** So many subjects {@code _P.n} are listened to. */
    static final int DELIVER_SUBJECTS = 16;

    static final String ACCOUNT = "A";
    static final Path STORE = Path.of("/data").toAbsolutePath();

    /** What a client hears. A delivery shows the subject of its message, not the {@code inbox} to which it was sent. */
    record Heard(String inbox, String subject, @Nullable String reply, String headers, String payload) {}

    /** What stays the same in all lives of a history, or changes between them. */
    record Shape(
            int lanes,
            boolean syncAlways,
            JournalOptions journal,
            FileStoreOptions files,
            boolean isEncrypted,
            boolean compressesSegments) {
        Shape(int lanes, boolean syncAlways, JournalOptions journal, FileStoreOptions files) {
            this(lanes, syncAlways, journal, files, false, false);
        }

        Shape withBlobs(BlobOptions blobs) {
            return new Shape(lanes, syncAlways, journal.withBlobs(blobs), files, isEncrypted, compressesSegments);
        }

        Shape withLanes(int count) {
            return new Shape(count, syncAlways, journal, files, isEncrypted, compressesSegments);
        }

        Shape encrypted(boolean encrypts) {
            return new Shape(lanes, syncAlways, journal, files, encrypts, compressesSegments);
        }

        Shape compressingSegments() {
            return new Shape(lanes, syncAlways, journal, files, isEncrypted, true);
        }
    }

    final SimulatedDisk disk;
    final List<String> troubles = new ArrayList<>();
    final List<String> log = new ArrayList<>();
    private final ManualClock clock;
    private final Account account = new Account(ACCOUNT, false);
    private final List<SteppedHost> hosts = new ArrayList<>();
    private final SteppedSync sync = new SteppedSync();
    private final Deque<Runnable> background = new ArrayDeque<>();
    private final Consumer<Heard> client;
    private final Router clientRouter;
    private final LaneFactory factory;
    private final Lane control;
    private final LaneIntake intake;
    private boolean starting = true;
    private boolean inBackground;
    private Runnable observer = () -> {};
    private @Nullable JetStream engine;
    private @Nullable JetStreamApi api;
    private @Nullable JetStreamAccount served;

    EngineLife(SimulatedDisk disk, ManualClock clock, Shape shape, long seed, Consumer<Heard> client) {
        this(disk, clock, shape, seed, client, UnaryOperator.identity());
    }

    /** @param logs may replace the journals by other logs */
    EngineLife(
            SimulatedDisk disk,
            ManualClock clock,
            Shape shape,
            long seed,
            Consumer<Heard> client,
            UnaryOperator<LogSource> logs) {
        this.disk = disk;
        this.clock = clock;
        this.client = client;
        Random random = new Random(seed);
        int threads = shape.lanes() + 2;
        this.clientRouter = new Router(new DeliveryBatch(threads - 1, () -> {}), new Random(seed));
        List<RouterPublishers> publishers = new ArrayList<>();
        for (int i = 0; i <= shape.lanes(); i++) {
            publishers.add(new RouterPublishers(new Router(new DeliveryBatch(i, () -> {}), new Random(seed + i))));
        }
        JetStreamOptions options = JetStreamOptions.builder()
                .enabled(true)
                .storeDirectory(STORE)
                .encryption(shape.isEncrypted() ? EncryptedDisks.OPTIONS : EncryptionOptions.NONE)
                .maxFileBytes(1L << 40)
                .maxMemoryBytes(1L << 27) // within any heap, whose size a warning would bring into the trace
                .build();
        if (!shape.syncAlways()) {
            options = options.toBuilder()
                    .syncInterval(Duration.ofMillis(100))
                    .syncAlways(false)
                    .build();
        }
        for (int i = 0; i <= shape.lanes(); i++) {
            hosts.add(new SteppedHost());
        }
        this.factory = new LaneFactory(
                options,
                hosts,
                publishers.subList(0, shape.lanes()),
                clock,
                random,
                new CollectingLog(),
                JetStreamInterceptor.NONE,
                new MemoryWatch(clock));
        this.control = Lane.on(hosts.get(shape.lanes()), "control", clock, failure -> fail(failure));
        this.intake = factory.intake(control);
        this.setup = new JetStreamSetup(
                options,
                new ServerNames("server", "ID", null),
                LimitOptions.defaults(),
                control,
                intake,
                factory,
                false,
                clock,
                random,
                new CollectingLog(),
                disk,
                new StorageParts(
                        shape.journal(),
                        shape.files(),
                        shape.compressesSegments(),
                        lane -> sync,
                        runner(),
                        logs,
                        new Random(~seed),
                        () -> {}),
                () -> null);
        this.ofControl = publishers.get(shape.lanes());
        listenTo("_R.>");
    }

    /** Lets push consumers deliver. Before that they stand where the recovery has left them. */
    void listenToPushes() {
        for (int i = 0; i < DELIVER_SUBJECTS; i++) {
            listenTo("_P." + i); // a push consumer waits for a subscriber of its very subject
        }
    }

    private final JetStreamSetup setup;
    private final RouterPublishers ofControl;

    private Executor runner() {
        return task -> {
            if (starting || inBackground) { // who works in the background may wait for others who do
                task.run();
            } else {
                background.add(task);
            }
        };
    }

    /** Returns what ends the subscription. */
    Runnable listenTo(String subject) {
        Subscription all = new Subscription(
                new MessageSink() {
                    @Override
                    public boolean deliver(Message message, Subscription subscription, DeliveryBatch batch) {
                        if (FaultyServers.denies(message, batch)) {
                            return false;
                        }
                        hear(message);
                        return true;
                    }
                },
                bytes(subject),
                null,
                bytes("1"));
        account.interest().add(all);
        return () -> account.interest().remove(all);
    }

    private void hear(Message message) {
        if (disk.isImageTaken()) {
            return; // in the world that counts, the server is gone
        }
        byte[] bytes = message.buffer();
        int body = message.bodyOffset();
        Heard heard = new Heard(
                text(message.subjectBuffer(), message.subjectOffset(), message.subjectLength()),
                text(message.shownBuffer(), message.shownOffset(), message.shownLength()),
                message.hasReply() ? text(bytes, message.replyOffset(), message.replyLength()) : null,
                text(bytes, body, message.headersLength()),
                FaultyServers.payloadOf(message));
        SimulationTrace.print(clock.nanoTime(), heard, "after disk operation", disk.operations());
        client.accept(heard);
    }

    /** Starts the engine up to where it serves. */
    void start() throws IOException {
        JetStream started = JetStream.start(setup);
        starting = false;
        engine = started;
        api = await(control.ask(() -> {
            JetStreamApi made = new JetStreamApi(
                    new ApiContext(
                            control,
                            intake,
                            new FairExecutor(control),
                            clock,
                            new Nuid(new Random(7))::next,
                            new CollectingLog(),
                            setup.options(),
                            "server",
                            "2.15.1"),
                    ofControl::of,
                    null,
                    sender -> PublishRights.ALL);
            control.atBatchEnd(ofControl::flush);
            return made;
        }));
        enable();
    }

    /** Gives the account JetStream. */
    void enable() {
        JetStream started = Objects.requireNonNull(engine);
        served = await(control.ask(() -> started.enable(account, JetStreamAccountOptions.unlimited()))
                .thenCompose(enabled -> enabled));
        JetStreamAccount enabled = Objects.requireNonNull(served);
        await(control.ask(() -> {
            Objects.requireNonNull(api).serve(account, enabled);
            return true;
        }));
    }

    /** Takes JetStream away from the account; the API keeps the old registry, as it does for requests that wait. */
    void disable() {
        await(control.ask(() -> Objects.requireNonNull(engine).disable(served()))
                .thenCompose(done -> done));
    }

    private void fail(Throwable failure) {
        troubles.add("the control lane failed: " + failure);
    }

    private <T> T await(CompletableFuture<T> future) {
        while (!future.isDone()) {
            if (!settle()) {
                throw new AssertionError("The server hangs at its start: " + log);
            }
        }
        return future.join();
    }

    /** Has {@code look} called after each message, on each lane. */
    void observe(Runnable look) {
        observer = look;
    }

    JetStreamAccount served() {
        return Objects.requireNonNull(served);
    }

    /** Whether the simulated crash has happened, so that nothing that the server does now lasts. */
    boolean hasEnded() {
        return disk.isImageTaken();
    }

    boolean hasFailed() {
        return Objects.requireNonNull(engine).hasFailed();
    }

    /** Has the log told what was found damaged while it was read. */
    void reportDamage() {
        for (StreamEntry entry : served().snapshot()) {
            if (Objects.requireNonNull(entry.stream()).store() instanceof FileStreamStore files) {
                FileStorage.reportDamage(new CollectingLog(), ACCOUNT, files);
            }
        }
    }

    /** Lets the stores forget what a check has made them read, so that the server has to ask its disk. */
    void dropBuffers() {
        for (StreamEntry entry : served().snapshot()) {
            Stream stream = entry.stream();
            if (stream != null && stream.isActive() && stream.store() instanceof FileStreamStore files) {
                stream.services().lane().execute(() -> dropBuffers(files));
            }
        }
    }

    private void dropBuffers(FileStreamStore files) {
        files.cache(new ReadCache());
        files.tick();
        files.tick();
    }

    List<UnreadableStream> unreadable() {
        return Objects.requireNonNull(engine).unreadable();
    }

    /** Publishes as the client; what follows from it waits to be moved. */
    void publish(String subject, @Nullable String reply, String headers, String payload) {
        publish(subject, reply, headers, bytes(payload));
    }

    /** Publishes what was heard on another server, as a leaf node would. */
    void forward(Heard heard, String to) {
        OutboundMessage message = new OutboundMessage().to(bytes(to));
        if (!heard.subject().equals(heard.inbox())) {
            message.shownAs(bytes(heard.subject()), 0, heard.subject().length());
        }
        publish(message, heard.reply(), heard.headers(), bytes(heard.payload()));
    }

    void publish(String subject, @Nullable String reply, String headers, byte[] payload) {
        SimulationTrace.print(clock.nanoTime(), "client:", subject, reply, headers, payload);
        publish(new OutboundMessage().to(bytes(subject)), reply, headers, payload);
    }

    private void publish(OutboundMessage message, @Nullable String reply, String headers, byte[] payload) {
        if (reply != null) {
            message.reply(bytes(reply), 0, bytes(reply).length);
        }
        message.body(bytes(headers), payload);
        message.view().origin(FaultyServers.senderOf(ACCOUNT, text(payload, 0, payload.length)));
        clientRouter.publish(message.view(), clientRouter.cacheOf(account), MessageSource.SYSTEM);
        clientRouter.batch().flush();
        served().snapshot().stream()
                .map(StreamEntry::stream)
                .filter(Objects::nonNull)
                .map(stream -> stream.services().lane())
                .distinct()
                .forEach(lane -> lane.execute(observer));
    }

    /** Lets all lanes do what they can without the device. */
    boolean moveLanes() {
        boolean moved = false;
        boolean again = true;
        while (again) {
            again = false;
            for (int i = 0; i < hosts.size(); i++) {
                again |= hosts.get(i).step();
            }
            moved |= again;
        }
        requireWakeups();
        return moved;
    }

    /** A lane always has a timer. Moving this clock wakes it in any case, but a real clock does so only on request. */
    private void requireWakeups() {
        if (hosts.subList(0, hosts.size() - 1).stream().anyMatch(host -> !host.closed && host.wakeup.isCancelled())) {
            throw new AssertionError("The timers of a lane have stopped: " + troubles);
        }
    }

    /** Moves the sync thread or a background task by one step; the lanes do not learn of it yet. */
    boolean moveDevice(Random random) {
        if (!background.isEmpty() && random.nextInt(3) == 0) {
            runBackground();
            return true;
        }
        return sync.runAny(random) || runBackground();
    }

    private boolean runBackground() {
        Runnable task = background.poll();
        if (task != null) {
            inBackground = true;
            task.run();
            inBackground = false;
        }
        return task != null;
    }

    /** Moves everything until nothing moves without the clock. */
    boolean settle() {
        boolean moved = false;
        while (moveLanes() | sync.run() | runBackground()) {
            moved = true;
        }
        return moved;
    }

    /** Stops the server as an operator does. */
    void stop() {
        CompletableFuture<Void> closed = Objects.requireNonNull(engine).closeLanes();
        settle();
        if (!closed.isDone()) {
            throw new AssertionError("The server does not stop: " + log);
        }
        close();
    }

    @Override
    public void close() {
        hosts.forEach(host -> host.closed = true);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.UTF_8);
    }

    /** A thread that a lane lives on, moved by hand. Timers are moved by the clock. */
    private final class SteppedHost implements LaneHost {
        private final Deque<Runnable> tasks = new ArrayDeque<>();
        private Future<?> wakeup = new CompletableFuture<>();
        private boolean active;
        private boolean closed;

        boolean step() {
            Runnable task = tasks.poll();
            if (task == null) {
                return false;
            }
            active = true;
            try {
                task.run();
            } finally {
                active = false;
            }
            return true;
        }

        @Override
        public void execute(Runnable task) {
            if (!closed) {
                tasks.add(task);
            }
        }

        @Override
        public boolean isCurrent() {
            return active || starting; // while it starts, nothing moves and nobody may wait
        }

        @Override
        public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
            if (delay <= 0) {
                execute(task);
            }
            wakeup = new CompletableFuture<>();
            return wakeup;
        }
    }

    private final class CollectingLog implements ServerLog {
        @Override
        public void write(Level level, String text) {
            SimulationTrace.print(clock.nanoTime(), level, text);
            log.add(level + " " + text);
            if ((level == Level.ERROR || level == Level.FATAL) && !disk.isImageTaken()) {
                troubles.add(text);
            }
        }

        @Override
        public boolean isEnabled(Level level) {
            return level != Level.TRACE && level != Level.DEBUG;
        }
    }

    /** Does something with the store of a stream, on its lane. */
    void withStore(String stream, Consumer<StreamStore> work) {
        Lane control = Objects.requireNonNull(engine).setup().control();
        await(control.submit(() -> served().require(stream).ask(running -> {
            work.accept(running.stream().store());
            return true;
        })));
    }
}
