package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.JetStreamAccountOptions;
import dev.natsbroker.broker.config.JetStreamLimitOptions;
import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.engine.limits.AccountResources;
import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.model.Utf8Order;
import dev.natsbroker.broker.jetstream.partition.AccountPartitions;
import dev.natsbroker.broker.jetstream.redrive.DeadLetterOrigins;
import dev.natsbroker.broker.jetstream.rules.ServerLimits;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.SubjectSet;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The registry of one account's streams, which decides what may be created, updated and deleted. Owned by the control lane; other threads may
 * use {@link #resources}, which are thread-safe, and {@link #snapshot}.
 *
 * <p>Decisions are made here synchronously, then carried out by the stream on its lane and by the stores. The futures complete, on any lane,
 * when the change is done and durable.
 */
public final class JetStreamAccount {
    private final RegistryContext context;
    private final Account account;
    private final AccountResources resources;
    private final AssetHeap heap;
    private final Map<String, StreamEntry> streams = new ConcurrentSkipListMap<>(Utf8Order.INSTANCE);
    private final PendingChanges changes = new PendingChanges(runner());
    private final StreamRestores restores = new StreamRestores(this);
    private final AccountPartitions partitions = new AccountPartitions();
    private Runnable unsubscribeAcks = () -> {};
    private List<String> unreadable = List.of();
    private volatile boolean isDisabled;
    private volatile DeadLetterOrigins origins = DeadLetterOrigins.UNAVAILABLE;

    /** Creates an account without streams, with the given {@code limits}. */
    public JetStreamAccount(RegistryContext context, Account account, JetStreamAccountOptions limits) {
        this.context = context;
        this.account = account;
        this.heap = new AssetHeap(account.heap(), account.interest(), context.isClustered());
        this.resources = new AccountResources(limits, context.usage(), account.heap());
    }

    /** The account's name; callable from any thread. */
    public String name() {
        return account.name();
    }

    /** The account whose streams these are; callable from any thread. */
    public Account core() {
        return account;
    }

    /** What all registries share. */
    public RegistryContext context() {
        return context;
    }

    /** What its streams and consumers hold of the heap. */
    public AssetHeap heap() {
        return heap;
    }

    /** Finds the partitions of publishes. */
    public AccountPartitions partitions() {
        return partitions;
    }

    /** Limits and usage; thread-safe. */
    public AccountResources resources() {
        return resources;
    }

    /** The streams sorted by name; one that is created or deleted concurrently may or may not be included. Callable from any thread. */
    public List<StreamEntry> snapshot() {
        return List.copyOf(streams.values());
    }

    /** The streams sorted by name. */
    public Collection<StreamEntry> streams() {
        context.lane().requireCurrent();
        return streams.values();
    }

    /** Sets how redrives reach the account's streams. */
    public void redriveTo(DeadLetterOrigins reachable) {
        origins = reachable;
    }

    /** See {@link DeadLetterOrigins#offer}; callable from any thread. */
    CompletableFuture<List<RedriveOutcome>> offer(String stream, List<RedriveOffer> offers) {
        return origins.offer(stream, offers);
    }

    /** Receives acknowledgements of the second form until the account is disabled. */
    void receiveAcks(LaneIntake intake) {
        unsubscribeAcks = new AckDispatch().subscribe(intake);
    }

    /**
     * Marks the account as having lost JetStream: this registry accepts no more streams. If JetStream is enabled again, the account gets a new
     * registry.
     */
    void disable() {
        isDisabled = true;
        heap.forgetStreams();
        unsubscribeAcks.run();
        partitions.stop();
        restores.abortAll();
    }

    /** Whether it has not lost JetStream; callable from any thread. */
    public boolean isEnabled() {
        return !isDisabled;
    }

    /** Fails if the account has lost JetStream, for requests that were accepted earlier. */
    public void requireEnabled() {
        if (isDisabled) {
            throw JetStreamError.NOT_ENABLED_FOR_ACCOUNT.toException();
        }
    }

    /** Records the streams that are stored but unreadable. */
    void offline(List<String> names) {
        unreadable = names;
    }

    /**
     * The streams that are stored and not served, by name, with the reason. Details that clients must not see, such as paths, are only in the
     * log.
     */
    public SortedMap<String, String> offline() {
        SortedMap<String, String> reasons = new TreeMap<>(Utf8Order.INSTANCE);
        unreadable.stream()
                .filter(name -> !streams.containsKey(name))
                .forEach(
                        name -> reasons.put(name, "its files are damaged or of a newer version, see the server's log"));
        return reasons;
    }

    /** The streams that are being restored. */
    public StreamRestores restores() {
        return restores;
    }

    /** The stream with this name, or null. */
    public @Nullable StreamEntry find(String name) {
        context.lane().requireCurrent();
        return streams.get(name);
    }

    /** The stream with this name; fails if there is none. */
    public StreamEntry require(String name) {
        StreamEntry entry = find(name);
        if (entry == null) {
            throw JetStreamError.STREAM_NOT_FOUND.toException();
        }
        return entry;
    }

    /**
     * Changes that are decided but not durable yet: streams being created, updated, restored or deleted. Responses that list streams wait for
     * them.
     */
    PendingChanges changes() {
        return changes;
    }

    /** Completes when all that was decided so far about the account's streams is durable, or has failed. */
    public CompletableFuture<Boolean> settled() {
        context.lane().requireCurrent();
        return changes.settled();
    }

    /** Adds a recovered stream with its recovered consumers. */
    void adopt(Stream stream, List<ConsumerEntry> recovered) {
        context.lane().requireCurrent();
        StreamEntry entry = new StreamEntry(this, stream.config(), stream.created());
        register(entry);
        StreamConsumers consumers = new StreamConsumers(entry, stream);
        consumers.adopt(recovered);
        entry.opened(stream, consumers);
    }

    /**
     * Creates a stream, or returns an existing one with the same configuration.
     *
     * @throws JetStreamException if the configuration is rejected; nothing has changed then
     */
    public CompletableFuture<StreamEntry> create(StreamConfig requested, boolean pedantic) {
        context.lane().requireCurrent();
        requireEnabled();
        StreamConfig config = admission().forCreate(requested, pedantic);
        StreamEntry existing = streams.get(config.name());
        if (existing != null) {
            return existing.submit(consumers -> consumers.whenDurable(
                    consumers.stream().store().position(), existing)); // its configuration may be new
        }
        restores.abort(config.name());
        StreamEntry entry = new StreamEntry(this, config, context.clock().now());
        register(entry);
        return open(entry);
    }

    /** The configurations of the streams. */
    public AccountStreams configs() {
        return new RegisteredStreams(streams);
    }

    /** The admission checks of a standalone server. A cluster runs them against its catalog. */
    public StreamAdmission admission() {
        return new StreamAdmission(this, configs());
    }

    /** The limits of the server together with those of one of the account's tiers. Callable from any thread. */
    ServerLimits serverLimits(JetStreamAccountOptions tier) {
        JetStreamLimitOptions server = context.options().limits();
        return new ServerLimits(
                server.duplicateWindow().toNanos(),
                server.maxAckPending(),
                server.maxRequestBatch(),
                tier.maxBytesRequired(),
                tier.diskMaxStreamBytes(),
                tier.memoryMaxStreamBytes(),
                tier.maxAckPending(),
                tier.maxConsumers(),
                context.isClustered());
    }

    /** In a cluster, the catalog tells the account the subjects of all streams instead. */
    void captures(String stream, List<String> subjects, boolean allowsSchedules, Map<String, String> metadata) {
        if (!context.isClustered()) {
            account.streamNames().set(stream, streams.containsKey(stream));
            account.describeStream(stream, metadata);
            account.captured().ofStream(stream, subjects, allowsSchedules);
            partitions.changed(List.of(stream));
        }
    }

    void register(StreamEntry entry) {
        streams.put(entry.name(), entry);
        captures(
                entry.name(),
                entry.config().subjects(),
                entry.config().allowMsgSchedules(),
                entry.config().metadata());
        reserve(entry.config(), 0);
    }

    /** In a cluster the catalog determines the reservations, including those on followers. */
    private void reserve(StreamConfig config, long before) {
        if (!context.isClustered()) {
            resources.reserve(config, before);
            heap.countStream(config.name(), streams.containsKey(config.name()) && !isDisabled ? config : null, true);
        }
    }

    private CompletableFuture<StreamEntry> open(StreamEntry entry) {
        CompletableFuture<StreamEntry> done = new CompletableFuture<>();
        make(entry.config(), entry.created(), "")
                .thenCompose(this::started)
                .whenCompleteAsync((stream, failure) -> opened(entry, stream, failure, done), runner());
        return changes.add(done);
    }

    /** Creates a stream without starting it, once an older stream of that name is deleted. */
    CompletableFuture<Stream> make(StreamConfig config, Instant created, String assignment) {
        StreamDefinition definition = new StreamDefinition(name(), created, config, assignment);
        return changes.add(changes.deletionOf(config.name())
                .handleAsync((nothing, failure) -> context.stores().open(this, definition), runner())
                .thenCompose(opening -> opening));
    }

    /** A stream that fails to start counts as never created, and is removed entirely. */
    private CompletableFuture<Stream> started(Stream stream) {
        return stream.services()
                .lane()
                .ask(() -> start(stream))
                .exceptionallyCompose(failure -> context.stores().delete(stream).handle((nothing, alsoFailed) -> {
                    throw new CompletionException(failure);
                }));
    }

    private static Stream start(Stream stream) {
        try {
            stream.start();
            return stream;
        } catch (StoreFullException e) {
            stream.stop(true);
            throw JetStreamError.STORAGE_RESOURCES_EXCEEDED.toException();
        } catch (RuntimeException e) {
            stream.stop(true);
            throw e;
        }
    }

    private void opened(
            StreamEntry entry,
            @Nullable Stream stream,
            @Nullable Throwable failure,
            CompletableFuture<StreamEntry> done) {
        if (stream == null) {
            forget(entry);
            entry.failed();
            done.completeExceptionally(failure == null ? new IllegalStateException("no stream was created") : failure);
        } else {
            entry.opened(stream, new StreamConsumers(entry, stream));
            done.complete(entry);
        }
    }

    void forget(StreamEntry entry) {
        if (streams.remove(entry.name(), entry)) {
            captures(entry.name(), List.of(), false, Map.of());
            reserve(entry.config().toBuilder().maxBytes(0).build(), AccountResources.reservationOf(entry.config()));
        }
    }

    /**
     * Changes a stream's configuration.
     *
     * @throws JetStreamException if the change is rejected; nothing has changed then
     */
    public CompletableFuture<StreamEntry> update(
            StreamConfigRequest request, String name, @Nullable String expectedRevision) {
        context.lane().requireCurrent();
        StreamConfig config = admission().forUpdate(request, name, expectedRevision);
        return change(require(name), config);
    }

    /** Applies a validated configuration. */
    public CompletableFuture<StreamEntry> change(StreamEntry entry, StreamConfig config) {
        StreamConfig before = entry.config();
        entry.config(config);
        reserve(config, AccountResources.reservationOf(before));
        CompletableFuture<StreamEntry> done = new CompletableFuture<>();
        entry.submit(consumers -> consumers.updateStream(config))
                .whenCompleteAsync(
                        (nothing, failure) -> {
                            if (failure != null) {
                                takeBack(entry, before, config);
                                done.completeExceptionally(failure);
                            } else {
                                done.complete(entry);
                            }
                        },
                        runner());
        return changes.add(done);
    }

    /** Rolls back an update that the stream has rejected. */
    private void takeBack(StreamEntry entry, StreamConfig before, StreamConfig refused) {
        if (entry.config() == refused) {
            entry.config(before);
            reserve(before, AccountResources.reservationOf(refused));
        }
    }

    /** Deletes a stream with its consumers; its name is free immediately. */
    public CompletableFuture<Void> delete(StreamEntry entry) {
        context.lane().requireCurrent();
        if (entry.isSuspended()) { // its files stay, so its name must not become free
            return CompletableFuture.failedFuture(JetStreamError.CLUSTER_NOT_AVAILABLE.toException());
        }
        forget(entry);
        CompletableFuture<Void> done = deleting(entry.name(), entry.ask(StreamConsumers::deleteStream));
        entry.markDeleted();
        return done;
    }

    /** Deletes what is stored of a stream once it has stopped. */
    CompletableFuture<Void> deleting(String name, CompletableFuture<Stream> stopping) {
        return changes.addDeletion(
                name, stopping.thenComposeAsync(stream -> context.stores().delete(stream), runner()));
    }

    /** Runs tasks on the control lane; inline if the caller is on it. */
    Executor runner() {
        return task -> {
            if (context.lane().isCurrent()) {
                task.run();
            } else {
                context.lane().execute(task);
            }
        };
    }

    private record RegisteredStreams(Map<String, StreamEntry> byName) implements AccountStreams {

        @Override
        public @Nullable StreamConfig find(String name) {
            StreamEntry entry = byName.get(name);
            return entry == null ? null : entry.config();
        }

        @Override
        public List<StreamConfig> all() {
            return byName.values().stream().map(StreamEntry::config).toList();
        }

        @Override
        public List<StreamConfig> overlapping(List<String> subjects) {
            SubjectSet wanted = SubjectSet.of(subjects);
            return byName.values().stream()
                    .filter(entry -> entry.subjects().overlaps(wanted))
                    .map(StreamEntry::config)
                    .toList();
        }
    }

    /**
     * Dispatches acknowledgements of the second form ({@code $JS.ACK.<domain>.<account hash>.<stream>.<consumer>.…}) to their consumers. Consumers
     * subscribe to the first form only, so that one subscription serves the second form of a whole account. Owned by the control lane.
     */
    private final class AckDispatch implements LaneReceiver {
        private static final byte[] SID = {'0'};
        private static final int DOMAIN_TOKEN = 2;
        private static final int STREAM_TOKEN = 4;
        private static final int TOKENS_MIN = 11;

        /** Subscribes; returns the action that unsubscribes. */
        Runnable subscribe(LaneIntake intake) {
            String subject = "$JS.ACK.*." + ShortHash.of(name()) + ".>";
            Subscription subscription =
                    new Subscription(intake.sinkOf(this), subject.getBytes(StandardCharsets.UTF_8), null, SID);
            account.interest().add(subscription);
            return () -> account.interest().remove(subscription);
        }

        @Override
        public void receive(Message message) {
            String subject = new String(
                    message.buffer(), message.subjectOffset(), message.subjectLength(), StandardCharsets.UTF_8);
            String[] tokens = subject.split("\\.");
            StreamEntry stream = tokens.length < TOKENS_MIN ? null : find(tokens[STREAM_TOKEN]);
            if (stream != null) {
                Message kept = copyOf(message);
                stream.ask(consumers -> {
                    ConsumerEntry consumer = consumers.find(tokens[STREAM_TOKEN + 1]);
                    String domain = consumers.stream().host().domain();
                    if (consumer != null && tokens[DOMAIN_TOKEN].equals(domain == null ? "_" : domain)) {
                        consumer.receiveAck(kept);
                    }
                    return true;
                });
            }
        }

        private static Message copyOf(Message message) {
            byte[] bytes = message.buffer();
            int body = message.bodyOffset();
            int payload = body + message.headersLength();
            return new OutboundMessage()
                    .to(bytes, message.subjectOffset(), message.subjectLength())
                    .reply(bytes, message.replyOffset(), message.replyLength())
                    .body(
                            Arrays.copyOfRange(bytes, body, payload),
                            Arrays.copyOfRange(bytes, payload, body + message.bodyLength()))
                    .view();
        }
    }

    /** Changes of an account's streams that are decided but not durable yet. Owned by the control lane. */
    static final class PendingChanges {
        private final Set<CompletableFuture<?>> pending = new HashSet<>();
        private final Map<String, CompletableFuture<Void>> deletions = new TreeMap<>();
        private final Executor control;

        /** @param control runs tasks on the control lane; inline if the caller is on it */
        PendingChanges(Executor control) {
            this.control = control;
        }

        /** Tracks a change until it is durable or has failed. */
        <T> CompletableFuture<T> add(CompletableFuture<T> change) {
            if (!change.isDone()) {
                pending.add(change);
                change.whenCompleteAsync((done, failure) -> pending.remove(change), control);
            }
            return change;
        }

        /** Completes on the control lane when the currently pending changes are durable or have failed; immediately if there are none. */
        CompletableFuture<Boolean> settled() {
            if (pending.isEmpty()) {
                return CompletableFuture.completedFuture(true);
            }
            return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                    .handleAsync((done, failure) -> failure == null, control);
        }

        /** Tracks the deletion of a stream; the returned future completes after it, when the name is free. */
        CompletableFuture<Void> addDeletion(String name, CompletableFuture<Void> deletion) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            deletions.put(name, done);
            deletion.whenCompleteAsync(
                    (nothing, failure) -> {
                        deletions.remove(name, done);
                        if (failure == null) {
                            done.complete(null);
                        } else {
                            done.completeExceptionally(failure);
                        }
                    },
                    control);
            return add(done);
        }

        /** Completes when no stream of this name is being deleted any more, successfully or not: a new stream waits for that. */
        CompletableFuture<Void> deletionOf(String name) {
            return deletions.getOrDefault(name, CompletableFuture.completedFuture(null));
        }
    }
}
