package dev.natsbroker.spring.listener.jetstream.run;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.DeliveriesExhaustedException;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.admit.AdmissionRules;
import dev.natsbroker.spring.listener.jetstream.admit.ReceivedSchedules;
import dev.natsbroker.spring.listener.jetstream.answer.Answers;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.call.Handlers;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerProvisioner;
import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerWatch;
import dev.natsbroker.spring.listener.jetstream.consumer.MessageKeyOrder;
import dev.natsbroker.spring.listener.jetstream.consumer.Recovery;
import dev.natsbroker.spring.listener.jetstream.consumer.WaitingMessages;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterSender;
import dev.natsbroker.spring.listener.jetstream.deadletter.ServerDeadLetters;
import dev.natsbroker.spring.listener.jetstream.partition.PartitionCheck;
import dev.natsbroker.spring.listener.jetstream.queue.ConsumerState;
import dev.natsbroker.spring.listener.jetstream.queue.Handling;
import dev.natsbroker.spring.listener.jetstream.queue.ListenerParts;
import dev.natsbroker.spring.listener.jetstream.source.Capacity;
import dev.natsbroker.spring.listener.jetstream.source.MessageSource;
import dev.natsbroker.spring.listener.jetstream.source.OrderedSource;
import dev.natsbroker.spring.listener.jetstream.source.PullContext;
import dev.natsbroker.spring.listener.jetstream.source.PullShares;
import dev.natsbroker.spring.listener.jetstream.source.PullSource;
import dev.natsbroker.spring.listener.jetstream.source.PushSource;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.partition.ReadOrder;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * One consumer of a running listener: that of its stream, or of one partition. Passes its messages to the listener's workers, and recreates it if it is
 * lost. Single-use.
 *
 * <p>Thread-safe: the lock guards opening and closing the source, which block on the server.
 */
final class ConsumerFeed implements Recovery.Target {
    private static final Duration DEFAULT_ACK_WAIT = Duration.ofSeconds(30);

    /** The run of a listener, which its feeds share. */
    interface Run {
        /** The stream of a feed; null if the name now stands for other streams, so that the feed has ended. Blocks; called without its lock. */
        @Nullable
        StreamInfo streamOf(ConsumerFeed feed);

        boolean isPaused();

        List<ConsumerFeed> all();

        /** Called when a feed has set up its consumer. */
        void opened();
    }

    /** What the feeds of a run have in common. */
    record Shared(
            ListenerParts parts,
            Connection connection,
            Handlers handlers,
            Handling handling,
            Capacity capacity,
            Run run) {}

    /** What sets the feed of a partition apart. */
    record Partition(Partitioning of, int number, ReadOrder order, PullShares shares, Executor executor) {}

    private final Shared shared;
    private final @Nullable Partition partition;
    private final ConsumerSettings consumer;
    private final ListenerSettings settings;
    private final Connection connection;
    private final ConsumerProvisioner provisioner;
    private final Answers answers;
    private final ReceivedSchedules schedules;
    private final @Nullable PartitionCheck check;
    private final ConsumerState state;
    private final StreamPosition position;
    private final boolean batches;
    private final @Nullable DeadLetterSender deadLetters;
    private final ServerDeadLetters serverDeadLetters;
    private final Recovery recovery;
    private final ConsumerWatch consumerWatch;
    private final WaitingMessages waiting;
    private final ReentrantLock lock = new ReentrantLock();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile @Nullable MaxDeliveriesWatch deadLetterWatch;
    private volatile @Nullable MessageSource source;
    private volatile Duration ackWait = DEFAULT_ACK_WAIT;
    private volatile long maxAckPending;

    /** Subject of the push consumer in use; null for others. */
    private volatile @Nullable String deliverSubject;

    /** @param partition null for a stream without partitions */
    ConsumerFeed(Shared shared, @Nullable Partition partition) {
        ListenerParts parts = shared.parts();
        this.shared = shared;
        this.partition = partition;
        this.consumer = partition == null
                ? parts.consumer()
                : parts.consumer().on(partition.of().streamOf(partition.number()));
        this.settings = parts.settings();
        this.connection = shared.connection();
        this.position = parts.positions().apply(consumer.stream());
        this.batches = shared.handlers().batch() != null;
        this.provisioner = JetStreamConsumption.provisioner(connection, consumer, settings, shared.handlers())
                .beside(parts.ofOtherListeners());
        this.deadLetters = settings.deadLetterSubject() == null
                ? null
                : new DeadLetterSender(
                        settings.deadLetterSubject(), settings.jetStreamOptions(), settings.confirmTimeout());
        this.serverDeadLetters = new ServerDeadLetters(provisioner);
        this.recovery = new Recovery(
                new Recovery.Listener(settings.id(), settings.retryInterval(), parts.scheduler(), parts.onFailure()),
                consumer.describe(),
                partition == null ? parts.executor() : partition.executor(),
                connection,
                this);
        this.waiting = new WaitingMessages(
                provisioner, parts.clock(), () -> deadLetters != null || serverDeadLetters.wereInForce());
        this.consumerWatch = new ConsumerWatch(
                provisioner,
                parts.clock(),
                this::follow,
                () -> recovery.begin("it no longer is what the listener has declared"));
        boolean acknowledged = JetStreamConsumption.isAcknowledged(consumer, settings);
        this.answers = new Answers(
                settings,
                deadLetters,
                serverDeadLetters,
                acknowledged,
                shared::connection,
                parts.counters(),
                parts.failedMessages(),
                parts.clock(),
                consumerWatch::ask,
                consumer.mode() == DeliveryMode.ORDERED ? position : null);
        this.schedules = new ReceivedSchedules(settings.id(), consumer.filterSubjects(), partition != null);
        this.check = partition == null
                ? null
                : new PartitionCheck(
                        JetStreamConsumption.partitionRules(consumer, settings),
                        parts.counters(),
                        parts.clock(),
                        partition.of(),
                        partition.number());
        this.state = new ConsumerState(
                settings.id(),
                new Delivery.DeliverySettings(
                        acknowledged, settings.confirmTimeout(), answers, parts.counters(), parts.clock()),
                new AdmissionRules(
                        answers,
                        schedules,
                        shared.handling()::stopState,
                        waiting,
                        shared.handlers().selector(),
                        check));
    }

    ConsumerSettings consumer() {
        return consumer;
    }

    @Nullable
    Partition partition() {
        return partition;
    }

    /** The shortest time for which the consumer waits for an ack. */
    Duration ackWait() {
        return ackWait;
    }

    /** How many messages the consumer lets be unacknowledged; 0 until it is set up, and for an ordered one. */
    long maxAckPending() {
        return maxAckPending;
    }

    @Override
    public void open() {
        StreamInfo stream = hasEnded() ? null : shared.run().streamOf(this);
        lock.lock();
        try {
            if (stream == null || hasEnded()) {
                return;
            }
            watchMaxDeliveries();
            ConsumerInfo info = consumer.mode() == DeliveryMode.ORDERED ? null : provisioner.consumer();
            if (deadLetters != null) {
                deadLetters.requireOutside(stream, consumer.consumer(), consumer.filterSubjects(), settings.id());
            }
            position.follow(stream);
            schedules.use(stream.getConfiguration());
            if (info == null && waitsForParent() && consumer.deliverPolicy() == DeliverPolicy.New) {
                position.beginAfter(stream.getStreamState().getLastSequence());
            }
            answers.setRetention(stream.getConfiguration().getRetentionPolicy());
            if (info != null) {
                use(info);
            }
            if (isWanted()) { // the consumer keeps what is published during a pause
                open(newSource(info));
            }
            shared.run().opened();
            recovery.succeeded();
        } finally {
            lock.unlock();
        }
    }

    private void watchMaxDeliveries() {
        if (deadLetterWatch == null && deadLetters != null && JetStreamConsumption.isAcknowledged(consumer, settings)) {
            MaxDeliveriesWatch watch = new MaxDeliveriesWatch(
                    connection,
                    new MaxDeliveriesWatch.Settings(
                            consumer.stream(),
                            Objects.requireNonNull(consumer.consumer(), "consumer"),
                            settings.jetStreamOptions(),
                            settings.retryInterval(),
                            shared.parts().clock(),
                            DeliveriesExhaustedException::new),
                    deadLetters,
                    serverDeadLetters,
                    shared.parts().counters());
            deadLetterWatch = watch;
            watch.open();
        }
    }

    private void open(MessageSource opened) {
        source = opened;
        state.moveTo(ConsumerState.Admission.RECEIVING);
        try {
            opened.open();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private void use(ConsumerInfo info) {
        ConsumerConfiguration configuration = info.getConsumerConfiguration();
        boolean isOneAtATime = consumer.orderByKey() && MessageKeyOrder.maxAckPendingOf(configuration) == 1;
        if (batches && !isOneAtATime) {
            settings.batchLimits().check(info);
        }
        consumerWatch.begin(info);
        serverDeadLetters.note(info);
        waiting.open(info);
        shared.handlers().use(info);
        answers.setMaxDeliver(configuration.getMaxDeliver());
        answers.follow(info);
        noteMaxAckPending(configuration);
        ackWait = Collections.min(ackWaits(configuration));
        deliverSubject = configuration.getDeliverSubject();
        if (check != null) {
            check.use(configuration);
        }
        state.use(configuration, Collections.max(ackWaits(configuration)));
    }

    /** Adapts to what another release or an operator has changed. */
    private void follow(ConsumerInfo info) {
        answers.setMaxDeliver(info.getConsumerConfiguration().getMaxDeliver());
        Duration shortest = Collections.min(ackWaits(info.getConsumerConfiguration()));
        if (!shortest.equals(ackWait) && isOpen()) {
            ackWait = shortest;
            shared.run().opened();
        }
        serverDeadLetters.follow(info);
        answers.follow(info);
        waiting.follow(info);
        noteMaxAckPending(info.getConsumerConfiguration());
    }

    private void noteMaxAckPending(ConsumerConfiguration configuration) {
        long limit = MessageKeyOrder.maxAckPendingOf(configuration);
        maxAckPending = limit > 0 ? limit : Integer.MAX_VALUE;
    }

    private static List<Duration> ackWaits(ConsumerConfiguration configuration) {
        List<Duration> waits = new ArrayList<>(configuration.getBackoff());
        waits.add(configuration.getAckWait() == null ? DEFAULT_ACK_WAIT : configuration.getAckWait());
        return waits;
    }

    private MessageSource newSource(@Nullable ConsumerInfo info) {
        Incoming sink = new Incoming();
        PullShares shares = partition == null ? null : partition.shares();
        NatsClock clock = shared.parts().clock();
        PullContext pulls = new PullContext(
                connection, settings.jetStreamOptions(), clock, settings.pullExpires(), shared.capacity(), shares);
        if (info == null) {
            return new OrderedSource(pulls, consumer.stream(), consumer.selection(), position, sink);
        }
        return consumer.mode() == DeliveryMode.PUSH
                ? new PushSource(connection, info, settings.pullExpires().dividedBy(3), clock, sink)
                : new PullSource(pulls, info, sink);
    }

    /** Records that it could not be opened, and goes on trying in the background. */
    void retryAfter(RuntimeException failure) {
        recovery.noteFailure(failure);
        recovery.begin("it could not be set up");
    }

    /** Opens it in the background, unless it is open and its consumer exists. */
    void recover(String reason) {
        recovery.begin(reason);
    }

    /** Keeps further messages from the handlers at once; {@link #close} must follow. */
    void hold() {
        if (source != null) {
            shared.handling().hold(state);
        }
    }

    /** Stops receiving; messages that no handler is processing are returned to the server. */
    @Override
    public void close() {
        lock.lock();
        try {
            MessageSource open = source;
            source = null;
            if (open != null) {
                shared.handling().hold(state);
                open.close();
                state.giveBack();
                waiting.close();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Lets no other thread open or close it until the same thread calls {@link #unblock}. */
    void block() {
        lock.lock();
    }

    void unblock() {
        lock.unlock();
    }

    /** From now on it is not opened again. */
    void end() {
        ended.countDown();
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    /** Called after {@link #end} and {@link #close}. */
    void stopWatching() {
        waiting.close();
        MaxDeliveriesWatch watch = deadLetterWatch;
        if (watch != null) {
            watch.close();
        }
    }

    void reconnected() {
        MessageSource open = source;
        if (open != null) {
            open.reconnected();
        }
    }

    void released() {
        MessageSource open = source;
        if (open != null) {
            open.released();
        }
    }

    void tick(long nowNanos) {
        MessageSource open = source;
        if (open != null) {
            open.tick(nowNanos);
            if (consumer.mode() != DeliveryMode.ORDERED) {
                consumerWatch.tick();
            }
        }
    }

    @Override
    public boolean isWanted() {
        return !hasEnded() && !shared.run().isPaused() && !waitsForParent();
    }

    /** Whether it is for a new partition, and earlier messages of its keys may remain in another stream. */
    boolean waitsForParent() {
        return partition != null && !partition.order().isReadable(partition.number());
    }

    /** Whether its failed messages keep a partition that was split off from being read. */
    boolean holdsUp(ConsumerFeed other) {
        Partition child = other.partition;
        return partition != null
                && child != null
                && other.waitsForParent()
                && child.of().history().parentOf(child.number()) == partition.number()
                && answers.countKept(consumer.stream()) > 0;
    }

    /** Whether its ordered consumer has passed on all messages up to a sequence. Blocks. */
    boolean hasReceivedInOrder(long sequence) throws IOException, JetStreamApiException {
        return source instanceof OrderedSource ordered && ordered.hasReceived(sequence);
    }

    @Override
    public boolean awaitStopped(Duration limit) throws InterruptedException {
        NatsClock clock = shared.parts().clock();
        return clock.awaitUntil(clock.deadlineAfter(limit), ended::await);
    }

    @Override
    public boolean isOpen() {
        return source != null;
    }

    @Override
    public boolean isStillThere() {
        if (consumer.mode() == DeliveryMode.ORDERED) {
            return false;
        }
        ConsumerInfo info = provisioner.find();
        return info != null
                && provisioner.isUsable(info)
                && Objects.equals(info.getConsumerConfiguration().getDeliverSubject(), deliverSubject);
    }

    @Nullable
    String lastFailure() {
        String failure = recovery.lastFailure();
        MessageSource open = source;
        if (failure != null || open == null) {
            return failure;
        }
        String holdup = waiting.problem();
        String ofSource = holdup == null ? open.problem() : holdup;
        return ofSource == null ? problemOfMessages() : ofSource;
    }

    private @Nullable String problemOfMessages() {
        String misplaced = check == null ? null : check.problem();
        String problem = misplaced == null ? answers.problem() : misplaced;
        String standstill = answers.standstill();
        return problem == null && standstill != null ? schedules.explain(standstill) : problem;
    }

    /** The name of the ordered consumer in use; null if there is none. */
    @Nullable
    String orderedConsumer() {
        return source instanceof OrderedSource ordered ? ordered.name() : null;
    }

    /** Receives messages from a source. */
    private final class Incoming implements MessageSource.Sink {
        @Override
        public boolean accept(Message message) {
            return shared.handling().accept(state, message);
        }

        @Override
        public boolean acceptAll(List<Message> messages) {
            return shared.handling().acceptAll(state, messages);
        }

        @Override
        public void lost(String reason) {
            recovery.begin(reason);
        }
    }
}
