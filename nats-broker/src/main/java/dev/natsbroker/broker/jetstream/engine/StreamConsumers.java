package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.events.AdvisoryPublisher;
import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.jetstream.consumer.Consumer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StoppedConsumer;
import dev.natsbroker.broker.jetstream.model.ConsumerAction;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.MigrationMark;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.Utf8Order;
import dev.natsbroker.broker.jetstream.redrive.Redrives;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.jetstream.rules.ConsumerConfigRules;
import dev.natsbroker.broker.jetstream.rules.ConsumerUpdateRules;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;
import dev.natsbroker.broker.jetstream.rules.ExtensionUpdates;
import dev.natsbroker.broker.jetstream.rules.ServerLimits;
import dev.natsbroker.broker.jetstream.rules.SilenceRequest;
import dev.natsbroker.broker.jetstream.rules.WorkQueueRules;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of one stream, and the operations on the stream as a whole. Owned by the stream's lane, on which every method is called unless
 * noted otherwise.
 */
public final class StreamConsumers {
    private static final long EPHEMERAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final StreamEntry entry;
    private final Stream stream;
    private final Nuid nuid;
    private final AdvisoryPublisher advisories;
    private final Map<String, ConsumerEntry> consumers = new ConcurrentSkipListMap<>(Utf8Order.INSTANCE);
    private @Nullable Redrives redrives;
    private int visible;
    private boolean deleted;
    private boolean hasResigned;
    /** The log position after the last consumer was created or deleted. */
    private long changed;

    StreamConsumers(StreamEntry entry, Stream stream) {
        this.entry = entry;
        this.stream = stream;
        this.nuid = new Nuid(stream.services().random());
        this.advisories = new AdvisoryPublisher(
                stream.host().publisher(),
                stream.host().outbound(),
                stream.services().clock(),
                nuid::next,
                stream.host().domain());
    }

    private RegistryContext context() {
        return entry.account().context();
    }

    /** The stream; callable from any thread. */
    public Stream stream() {
        return stream;
    }

    /** A view of the consumers, sorted by name. Callable from any thread. */
    public Collection<ConsumerEntry> all() {
        return consumers.values();
    }

    /** Whether some consumer has the stream's dead letter subject in force. Callable from any thread. */
    public boolean isDefaultInForce() {
        return consumers.values().stream()
                .map(ConsumerEntry::config)
                .anyMatch(config -> DeadLetterRules.takesDefault(config)
                        && DeadLetterRules.subjectOf(stream.config(), config, "") != null);
    }

    /** The number of consumers visible to clients. */
    public int count() {
        return visible;
    }

    /** The consumer with this name; fails if there is none. */
    public ConsumerEntry require(String name) {
        ConsumerEntry consumer = consumers.get(name);
        if (consumer == null) {
            throw JetStreamError.CONSUMER_NOT_FOUND.toException();
        }
        return consumer;
    }

    /** The consumer with this name, or null. Callable from any thread. */
    public @Nullable ConsumerEntry find(String name) {
        return consumers.get(name);
    }

    /** The publisher of the stream's advisories. */
    public AdvisoryPublisher advisories() {
        return advisories;
    }

    /** Takes over recovered consumers; before the stream is used. */
    void adopt(List<ConsumerEntry> recovered) {
        recovered.forEach(this::register);
    }

    private void register(ConsumerEntry consumer) {
        consumers.put(consumer.name(), consumer);
        visible += consumer.config().direct() ? 0 : 1;
        entry.account().resources().addConsumer();
        consumer.countIn(entry.account().heap(), heapBytesOf(consumer.config()));
    }

    private long heapBytesOf(ConsumerConfig config) {
        return AssetHeap.bytesOf(config, stream.host().isReplicated());
    }

    private void release(ConsumerEntry consumer) {
        consumer.countIn(entry.account().heap(), 0);
        entry.account().resources().removeConsumer();
    }

    /** Creates a consumer that continues from its archived state. */
    void restore(String name, ConsumerArchive archive) {
        boolean hasCheckedKey = DeadLetterRules.isSetIn(archive.config().metadata());
        ConsumerDefinition definition = new ConsumerDefinition(
                name,
                stream.services().clock().now(),
                hasCheckedKey ? ApiLevel.stored(archive.config()) : archive.config());
        ConsumerState state = archive.state().toState();
        ConsumerStore store = context().stores().consumerStore(stream, definition, state);
        resume(new StoppedConsumer(definition, state, store));
    }

    /** Resumes a stopped consumer. */
    void resume(StoppedConsumer kept) {
        String name = kept.definition().name();
        ConsumerEntry consumer = context().consumers().resume(stream, kept, () -> idle(name));
        register(consumer);
        consumer.followReplicasOf(stream.config()); // the stream may have been scaled while it did not run
    }

    /** A future that is completed with {@code value} once the log is durable up to {@code position}; fails if it will not be. */
    public <T> CompletableFuture<T> whenDurable(long position, T value) {
        return stream.services().commits().future(position, value);
    }

    /** Completes with {@code value} once all changes of the stream and its consumers are durable. */
    public <T> CompletableFuture<T> whenAllDurable(T value) {
        return whenShown(consumers.values(), value);
    }

    /**
     * Completes with {@code value}, which describes the stream and its set of consumers, once a crash can no longer undo that state. Does not
     * wait if nothing has changed recently.
     */
    public <T> CompletableFuture<T> whenShown(T value) {
        return whenDurable(shownPosition(), value);
    }

    /** Completes with {@code value} once the state of the stream and of the given consumers is durable. */
    public <T> CompletableFuture<T> whenShown(Collection<ConsumerEntry> some, T value) {
        long position = shownPosition();
        for (ConsumerEntry consumer : some) {
            position = Math.max(position, consumer.position());
        }
        return whenDurable(position, value);
    }

    private long shownPosition() {
        return Math.max(changed, stream.store().position());
    }

    /** Creates or updates a consumer, as the action allows. On return it has not delivered anything yet, and is durable at its position. */
    public ConsumerEntry create(ConsumerConfig wanted, ConsumerAction action, boolean pedantic) {
        if (MigrationMark.isOn(stream.config())) {
            throw JetStreamError.CONSUMER_CREATE.toException(MigrationMark.IN_PROGRESS);
        }
        ConsumerConfig requested = wanted;
        if (SourcingConsumers.isOne(wanted)) {
            requested = SourcingConsumers.of(wanted, stream.config().retention(), nuid);
            requested = SourcingConsumers.keepStart(requested, consumers.get(nameOf(requested)));
        }
        ServerLimits limits =
                entry.account().serverLimits(ConsumerChecks.limitsOf(requested, stream.config(), entry.account()));
        ConsumerConfig config = ConsumerConfigRules.forCreate(
                requested, stream.config(), pedantic, limits, stream.coveredFilterOf(requested));
        String name = nameOf(config);
        ConsumerEntry existing = name.isEmpty() ? null : consumers.get(name);
        if (existing == null) {
            if (action == ConsumerAction.UPDATE) {
                throw JetStreamError.CONSUMER_DOES_NOT_EXIST.toException();
            }
            return add(name, withThreshold(config, config.isDurable()));
        }
        if (action == ConsumerAction.CREATE && !isSame(config, existing.config())) {
            throw JetStreamError.CONSUMER_ALREADY_EXISTS.toException();
        }
        boolean mayStay = existing.config().isDurable() || existing.config().inactiveThresholdNanos() == 0;
        return update(existing, withThreshold(config, mayStay));
    }

    /**
     * A clustered nats-server accepts a repeated request for an ephemeral consumer; a standalone one compares the request with the inactive
     * threshold that it added.
     */
    private boolean isSame(ConsumerConfig requested, ConsumerConfig existing) {
        return ConsumerConfigRules.isSame(requested, existing)
                || context().isClustered()
                        && ConsumerConfigRules.isSame(withThreshold(requested, requested.isDurable()), existing);
    }

    /** A consumer that is not durable needs an inactive threshold, so that it does not stay unused forever. */
    private static ConsumerConfig withThreshold(ConsumerConfig config, boolean mayStay) {
        return mayStay || config.inactiveThresholdNanos() != 0
                ? config
                : config.toBuilder().inactiveThresholdNanos(EPHEMERAL_NANOS).build();
    }

    private static String nameOf(ConsumerConfig config) {
        return config.durableName().isEmpty() ? config.name() : config.durableName();
    }

    private ConsumerEntry add(String wantedName, ConsumerConfig config) {
        ConsumerChecks.requirePlace(config, configsBut(null), stream.config(), entry.account());
        if (stream.config().retention() == RetentionPolicy.WORK_QUEUE) {
            WorkQueueRules.checkNew(config, stream.config(), configsThatMayOverlap(config));
        }
        ConsumerChecks.requireValidLength(config);
        entry.account().heap().requireRoomForConsumers(heapBytesOf(config));
        String name = wantedName.isEmpty() ? freeName() : wantedName;
        ConsumerEntry consumer = context()
                .consumers()
                .create(stream, config, name, stream.services().clock().now(), () -> idle(name));
        register(consumer);
        changed = Math.max(changed, consumer.position());
        return consumer;
    }

    private List<ConsumerConfig> configsThatMayOverlap(ConsumerConfig config) {
        return stream.listenersThatMayOverlap(stream.filters().filterOf(config.filters())).stream()
                .map(listener -> ((Consumer) listener).config())
                .toList();
    }

    private String freeName() {
        String name = nuid.nextConsumerName();
        while (consumers.containsKey(name)) {
            name = nuid.nextConsumerName();
        }
        return name;
    }

    /** A view, because most checks of a consumer need only the number of the others. */
    private Collection<ConsumerConfig> configsBut(@Nullable ConsumerEntry one) {
        return new AbstractCollection<>() {
            @Override
            public Iterator<ConsumerConfig> iterator() {
                return consumers.values().stream()
                        .filter(consumer -> consumer != one)
                        .map(ConsumerEntry::config)
                        .iterator();
            }

            @Override
            public int size() {
                return consumers.size() - (one == null ? 0 : 1);
            }
        };
    }

    private ConsumerEntry update(ConsumerEntry consumer, ConsumerConfig requested) {
        if (!requested.equals(consumer.config())) {
            WorkQueueRules.checkUpdate(requested, stream.config(), configsBut(consumer));
        }
        ConsumerConfig config = ConsumerUpdateRules.forUpdate(consumer.config(), requested, this::hasInterest);
        if (!config.equals(consumer.config())) {
            boolean wasDirect = consumer.config().direct();
            List<String> ended = ExtensionUpdates.endedBy(stream.config(), consumer.name(), consumer.config(), config);
            entry.account().heap().requireRoomForConsumers(heapBytesOf(config) - heapBytesOf(consumer.config()));
            consumer.update(config);
            consumer.countIn(entry.account().heap(), heapBytesOf(config));
            warnOf(ended, "consumer", entry.name() + " > " + consumer.name());
            visible += Boolean.compare(wasDirect, consumer.config().direct());
        }
        if (SourcingConsumers.startsAgain(config)) {
            consumer.reset(0);
        }
        return consumer;
    }

    private void warnOf(List<String> ended, String kind, String name) {
        ended.forEach(what -> stream.services()
                .log()
                .warn("JetStream: an update of " + kind + " '" + stream.host().account() + " > " + name + "' ends "
                        + what));
    }

    /** Applies a silence to a consumer; completes when that is durable. */
    public CompletableFuture<Boolean> silence(String name, SilenceRequest silence) {
        ConsumerEntry consumer = require(name);
        consumer.update(silence.applyTo(consumer.config()));
        return whenDurable(consumer.position(), true);
    }

    private boolean hasInterest(String subject) {
        byte[] bytes = subject.getBytes(StandardCharsets.UTF_8);
        return stream.host().publisher().hasInterest(bytes, 0, bytes.length);
    }

    /** Passes the offers of a redrive to their consumers. Completes with the outcomes when these are durable. */
    public CompletableFuture<List<RedriveOutcome>> offer(List<RedriveOffer> offers) {
        requireThere();
        Map<String, RedriveOutcome> waiting = new HashMap<>();
        Set<ConsumerEntry> asked = new LinkedHashSet<>();
        List<RedriveOutcome> outcomes = new ArrayList<>();
        for (RedriveOffer offer : offers) {
            ConsumerEntry consumer = consumers.get(offer.consumer());
            RedriveOutcome outcome = waiting.get(offer.consumer()); // later ones must not overtake
            if (consumer == null) {
                outcome = RedriveOutcome.skipped(
                        "stream " + entry.name() + " has no consumer " + Subjects.quote(offer.consumer()));
            } else if (outcome == null) {
                asked.add(consumer);
                outcome = consumer.consumer().offer(offer);
            }
            if (outcome.kind() == RedriveOutcome.Kind.WAITING) {
                waiting.put(offer.consumer(), outcome);
            }
            outcomes.add(outcome);
        }
        return whenShown(asked, outcomes);
    }

    /** The redrives of the stream's dead letters. */
    public Redrives redrives() {
        requireThere();
        if (redrives == null) {
            redrives = Redrives.resume(stream, entry.account()::offer);
        }
        return redrives;
    }

    /** Continues a redrive that a restart or a change of leader has interrupted. */
    void resumeRedrive() {
        if (stream.isActive() && Redrives.areNotedIn(stream)) {
            redrives();
        }
    }

    private void suspendRedrive() {
        if (redrives != null) {
            redrives.suspend();
        }
    }

    /**
     * Deletes a message at a client's request, also from the consumers that keep a copy; {@code erase} overwrites its bytes. Completes when the
     * deletion is durable.
     */
    public CompletableFuture<Boolean> deleteMessage(long sequence, boolean erase) {
        StoredMessage message = new StoredMessage();
        StreamConfig config = stream.config();
        boolean concernsConsumers = !config.sealed() && !config.denyDelete() && !consumers.isEmpty();
        if (concernsConsumers && stream.store().query(() -> stream.store().readSubject(sequence, message))) {
            byte[] subject = Arrays.copyOfRange(message.buffer(), message.subjectOffset(), message.headersOffset());
            stream.listenersThatMayOverlap(SubjectFilter.of(subject))
                    .forEach(listener -> ((Consumer) listener).beforeDelete(sequence));
        } else if (concernsConsumers) {
            Set<ConsumerEntry> keepers = deleteCopies(sequence);
            if (!keepers.isEmpty()) {
                if (erase) {
                    stream.operations().eraseRemoved(sequence);
                }
                return whenShown(keepers, true);
            }
        }
        boolean outer = stream.store().repeatableReads(true);
        try {
            stream.operations().delete(sequence, erase);
        } finally {
            stream.store().repeatableReads(outer);
        }
        return stream.operations().whenDurable(true);
    }

    /** Held and redriven messages outlast their removal from the stream. Returns the consumers that had this one. */
    private Set<ConsumerEntry> deleteCopies(long sequence) {
        Set<ConsumerEntry> keepers = new LinkedHashSet<>();
        for (ConsumerEntry consumer : consumers.values()) {
            if (consumer.consumer().deleteCopy(sequence)) {
                keepers.add(consumer);
            }
        }
        return keepers;
    }

    /** Deletes a consumer; completes when that is durable, and the messages that only it needed are gone. */
    public CompletableFuture<Boolean> delete(ConsumerEntry consumer) {
        consumer.delete();
        gone(consumer);
        return stream.swept().thenCompose(swept -> whenDurable(changed, true));
    }

    /** Called when a consumer has reached its inactive threshold. */
    private void idle(String name) {
        ConsumerEntry consumer = consumers.get(name);
        if (consumer != null) {
            consumer.delete();
            gone(consumer);
        }
    }

    /** Called when a consumer has ended. */
    private void gone(ConsumerEntry ended) {
        ConsumerEntry consumer = consumers.remove(ended.name());
        if (consumer == null) {
            return;
        }
        changed = Math.max(changed, consumer.position());
        visible -= consumer.config().direct() ? 0 : 1;
        release(consumer);
    }

    /** Stops the stream and its consumers, and discards their in-memory state. */
    private void discard() {
        try {
            suspendRedrive();
            stream.stop(false);
        } finally {
            stream.usage().release();
            consumers.values().forEach(this::release);
            consumers.clear();
            visible = 0;
        }
    }

    /** Stops the stream and its consumers, because another server may continue them; returns the consumers. */
    List<StoppedConsumer> resign() {
        hasResigned = true;
        try {
            stream.purges().stop(false); // first: the consumers have to follow a purge that ends now
            return consumers.values().stream().map(ConsumerEntry::resign).toList();
        } finally {
            discard();
        }
    }

    /** Fails if this server has stopped leading the stream. */
    StreamConsumers requireLed() {
        if (hasResigned) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        return this;
    }

    /** Fails if a new configuration of the stream has limits that its consumers violate. */
    public void requireFit(StreamConfig config) {
        ConsumerChecks.requireFit(config, stream.config(), consumers.values());
    }

    /** Applies a validated stream configuration; completes when that is durable. */
    CompletableFuture<Boolean> updateStream(StreamConfig config) {
        requireFit(config);
        context().stores().saveConfig(stream, config.inForce()); // if it fails, nothing has changed
        warnOf(ExtensionUpdates.endedBy(stream.config(), config), "stream", entry.name());
        stream.operations().update(config);
        consumers.values().forEach(consumer -> consumer.followReplicasOf(config));
        advisories.publish(AssetAction.ofStream(entry.name(), AssetAction.Action.MODIFY));
        return stream.operations().whenInForce(true);
    }

    /** Fails if the stream was deleted: its messages cannot be read any more. */
    public void requireThere() {
        if (deleted) {
            throw JetStreamError.STREAM_NOT_FOUND.toException();
        }
    }

    /** Stops the stream and its consumers permanently. */
    Stream deleteStream() {
        deleted = true;
        stream.store().beginDelete();
        suspendRedrive();
        stream.stop(true);
        List.copyOf(consumers.values()).forEach(this::gone);
        advisories.publish(AssetAction.ofStream(entry.name(), AssetAction.Action.DELETE));
        return stream;
    }
}
