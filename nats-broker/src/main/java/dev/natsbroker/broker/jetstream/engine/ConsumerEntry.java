package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.consumer.Consumer;
import dev.natsbroker.broker.jetstream.consumer.ConsumerProgress;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StoppedConsumer;
import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.PriorityPolicy;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerStateJson;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.message.Message;
import java.time.Instant;
import java.util.List;

/**
 * One consumer in the registry of its stream, as the API sees it: saves each change of the configuration. Owned by the stream's lane. Requests
 * that are rejected fail with a {@link dev.natsbroker.broker.jetstream.model.JetStreamException}.
 */
public final class ConsumerEntry {
    private final Consumer consumer;
    private long heapBytes;

    ConsumerEntry(Consumer consumer) {
        this.consumer = consumer;
    }

    /** Sets what it counts for in {@code heap}. */
    void countIn(AssetHeap heap, long bytes) {
        heap.addConsumers(bytes - heapBytes);
        heapBytes = bytes;
    }

    /** The consumer itself. */
    Consumer consumer() {
        return consumer;
    }

    /** The consumer's name. */
    public String name() {
        return consumer.name();
    }

    /** The current configuration; any thread may call this. */
    public ConsumerConfig config() {
        return consumer.config();
    }

    /** The configuration with the marks of the extensions that are in force. */
    public ConsumerConfig configInForce() {
        return consumer.configInForce();
    }

    /** The ConsumerInfo, showing this configuration. */
    public ConsumerInfo info(ConsumerConfig shown) {
        return consumer.info(shown);
    }

    /** How it has fared lately. */
    public ConsumerProgress progress() {
        return consumer.progress();
    }

    /** The messages that it tracks; callers must not modify them. */
    public PendingMessages pending() {
        return consumer.state().pending();
    }

    /** The reply subjects of its waiting and its last pull requests. */
    public List<String> inboxes() {
        return consumer.inboxes();
    }

    /** The consumer as stored in an archive of its stream. */
    public ConsumerArchive archive() {
        return new ConsumerArchive(config(), ConsumerStateJson.of(consumer.state()));
    }

    /** Logs and applies a validated configuration. */
    void update(ConsumerConfig config) {
        ConsumerConfig next =
                config.toBuilder().pauseUntil(config().pauseUntil()).build();
        save(next); // first: if it fails, nothing has changed
        consumer.update(next);
    }

    /** If the consumer sets its own replica count, adjusts it to one that {@code stream} allows. */
    void followReplicasOf(StreamConfig stream) {
        int named = config().numReplicas();
        int allowed = stream.retention() == RetentionPolicy.LIMITS ? config().replicasIn(stream) : stream.numReplicas();
        if (named != 0 && named != allowed) {
            update(config().toBuilder().numReplicas(allowed).build());
        }
    }

    private void save(ConsumerConfig config) {
        consumer.store().update(new ConsumerDefinition(name(), consumer.created(), config).toBytes());
    }

    /** Pauses the consumer until this time, or resumes it if that is Go's zero time. Publishes an advisory if this changes anything. */
    public void pauseUntil(Instant until) {
        Instant before = config().pauseUntil();
        boolean isPaused = before != null && !before.equals(GoTime.ZERO);
        boolean pauses = !until.equals(GoTime.ZERO);
        if (pauses || isPaused) {
            consumer.pause(pauses ? until : null);
            save(config());
        }
    }

    /** Unpins the client of a priority group; fails if there is no such group. */
    public void unpin(String group) {
        if (!config().priorityGroups().contains(group)) {
            throw JetStreamError.CONSUMER_INVALID_PRIORITY_GROUP.toException();
        }
        if (config().priorityPolicy() == PriorityPolicy.PINNED_CLIENT) {
            consumer.unpin();
        }
    }

    /** Restarts delivery at {@code sequence}, or at the ack floor if it is 0; returns the start sequence. */
    public long reset(long sequence) {
        return consumer.reset(sequence);
    }

    /** As {@link #reset}, but passes no message that is undelivered or unacknowledged. */
    public long rewind(long sequence) {
        return reset(consumer.resetRules().notForward(sequence));
    }

    /**
     * Goes back to the first message from {@code sequence} on that it has passed for lack of a subject that an update has just added, if there is one.
     *
     * @return false if it cannot, as with the deliver policy new; the update stands
     */
    public boolean rewindForAddedSubjects(ConsumerConfig before, long sequence) {
        try {
            consumer.resetRules().firstSkipped(before.filters(), sequence).ifPresent(this::rewind);
            return true;
        } catch (JetStreamException refusal) {
            return false;
        }
    }

    /** Stops the consumer, retaining only the state that a restart would recover. */
    StoppedConsumer resign() {
        consumer.resign();
        consumer.state().restore(consumer.state().snapshot());
        return new StoppedConsumer(
                new ConsumerDefinition(name(), consumer.created(), config()), consumer.state(), consumer.store());
    }

    /** Deletes the consumer. */
    void delete() {
        consumer.delete();
    }

    /**
     * The log position after the last change of the consumer. Changes that were not logged yet are logged now.
     *
     * @throws RuntimeException if that fails
     */
    public long position() {
        return consumer.position();
    }

    /** Handles an acknowledgement that arrived on a subject of the second form. */
    void receiveAck(Message message) {
        consumer.receiveAck(message);
    }
}
