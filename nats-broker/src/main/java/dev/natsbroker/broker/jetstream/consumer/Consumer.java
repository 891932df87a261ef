package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.info.ConsumerInfo;
import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamListener;
import dev.natsbroker.broker.message.Message;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A consumer of a stream: delivers its messages and processes their acks. Owned by the stream's lane; all methods are called there unless
 * stated otherwise. Configurations are valid and complete: the registry has validated them, and persists them.
 *
 * <p>Inbound messages only change the state. A round at the end of the lane's batch then delivers what it can, logs all changes as one effect,
 * and confirms the acks that have a reply subject.
 */
public final class Consumer implements StreamListener {
    private final ConsumerContext context;
    private final ConsumerState state;
    private final ConsumerStore consumerStore;
    private final Instant created;
    private final ConsumerAdvisories advisories;
    private final PendingCount pendingCount;
    private final PriorityGroup group;
    private final PullRequests requests;
    private final PushDelivery push;
    private final Redelivery redelivery;
    private final DoubleAcks answers;
    private final UnloggedDeliveries unlogged;
    private final AckTracker acks;
    private final Delivery delivery;
    private final Inactivity inactivity;
    private final Pause pause;
    private final ConsumerInbound inbound;
    private final ConsumerExtensions extensions;
    private final ConsumerSubscriptions interests;
    private final ProgressReader progress;
    private final Runnable round = this::runRound;
    private final Runnable deliver = this::deliver;
    private final ResettableTimer readRetry;
    private boolean scheduled;

    /** Whether the last round had nobody to deliver to, and nothing has happened since. */
    private boolean lacksReceiver;

    /**
     * Creates a consumer, which is inactive until {@link #create} or {@link #resume}.
     *
     * @param state empty for a new consumer, otherwise the recovered state
     * @param consumerStore where state changes are logged
     * @param ackScope decides the form of ack and flow control subjects
     * @param lifecycle is notified of inactivity
     */
    @SuppressWarnings("this-escape") // the parts only keep the references
    public Consumer(
            Stream stream,
            String name,
            ConsumerConfig config,
            Instant created,
            ConsumerState state,
            ConsumerStore consumerStore,
            AckScope ackScope,
            ConsumerLifecycle lifecycle) {
        this.context = new ConsumerContext(stream, name, config, state, consumerStore);
        this.state = state;
        this.consumerStore = consumerStore;
        this.created = created;
        Runnable schedule = this::schedule;
        this.readRetry = new ResettableTimer(context.timers, context.clock, schedule);
        this.advisories = new ConsumerAdvisories(context);
        this.pendingCount = new PendingCount(context);
        this.extensions = new ConsumerExtensions(context, advisories, pendingCount, schedule);
        StatusMessages statuses = new StatusMessages(context);
        this.group = new PriorityGroup(context, advisories, schedule);
        RoundRoom room = new RoundRoom(context, schedule);
        this.requests = new PullRequests(context, statuses, group, pendingCount, room);
        this.interests = new ConsumerSubscriptions(context, ackScope);
        FlowControl flowControl = new FlowControl(context, statuses, interests);
        this.push = new PushDelivery(context, statuses, flowControl, this::pausedSourceLag, schedule);
        this.redelivery = new Redelivery(context, extensions, advisories, schedule);
        this.answers = new DoubleAcks(context);
        this.unlogged = new UnloggedDeliveries(context, extensions, pendingCount, redelivery);
        AckCheck check = new AckCheck(context);
        DeniedMessages denied = new DeniedMessages(context, extensions, requests, push, schedule);
        this.inbound = new ConsumerInbound(
                context,
                statuses,
                requests,
                push,
                flowControl,
                denied,
                schedule,
                next -> new AckTracker(context, extensions, redelivery, advisories, check, unlogged, answers, next));
        this.acks = inbound.acks();
        this.delivery = new Delivery(
                context,
                extensions,
                pendingCount,
                redelivery,
                requests,
                group,
                push,
                check,
                denied,
                room,
                schedule,
                ackScope);
        this.inactivity = new Inactivity(context, requests, push, () -> lifecycle.inactive(this));
        this.pause = new Pause(context, this::pauseEnded);
        this.progress = new ProgressReader(context, requests, push, pendingCount, pause, redelivery, extensions);
    }

    private long pausedSourceLag() {
        return pause.stopsDelivery() && context.config().ackPolicy() == AckPolicy.FLOW_CONTROL
                ? pendingCount.lastKnown()
                : 0;
    }

    /** Does the reads of {@link #begin} beforehand, where one that fails only refuses the consumer. */
    public static void requireReadableStart(Stream stream, ConsumerConfig config) {
        ReadableStore store = stream.store();
        Instant time = config.optStartTime();
        if (time != null || config.deliverPolicy() == DeliverPolicy.LAST) {
            SubjectFilter filter = stream.filters().filterOf(config.filters());
            store.query(() -> time == null
                    ? store.lastMatching(filter, store.lastSequence())
                    : store.nextMatching(filter, store.firstAtOrAfter(StartPosition.nanos(time))));
        }
    }

    /** Sets the start position of a new consumer according to its deliver policy, and logs it. */
    public void begin() {
        new StartPosition(context).begin();
        state.log(consumerStore);
    }

    /** Activates a new consumer after {@link #begin}. */
    public void create() {
        start();
        // A nats-server cluster sends advisories only for what its meta leader assigns, which excludes direct
        // consumers.
        if (!context.config().direct() || context.host.cluster() == null) {
            advisories.created();
        }
        if (pause.isActive()) {
            advisories.paused(context.config().pauseUntil());
        }
    }

    /** Activates a recovered consumer. */
    public void resume() {
        redelivery.goneBefore(context.store.firstSequence());
        new StartPosition(context).resume();
        unlogged.resumed();
        state.log(consumerStore);
        start();
    }

    private void start() {
        context.isOpen = true;
        pendingCount.recount();
        interests.subscribe(inbound::receiveNext, inbound::receiveAck, inbound::receiveFlowControl);
        listen();
        redelivery.start();
        extensions.configured();
        push.configured();
        pause.configured();
        inactivity.configured();
        context.stream.whenServing(this::schedule);
    }

    private void listen() {
        context.isIndexed = FilterIndexing.applies(context.filter(), state.pending(), context.store);
        context.stream.addListener(this);
    }

    /** The name; callable from any thread. */
    public String name() {
        return context.name;
    }

    /** The current configuration; callable from any thread. */
    public ConsumerConfig config() {
        return context.config();
    }

    /** The creation time; callable from any thread. */
    public Instant created() {
        return created;
    }

    /** The delivery and ack state; callers must not modify it. */
    public ConsumerState state() {
        return state;
    }

    /** The reply subjects of its waiting and its last pull requests. */
    public List<String> inboxes() {
        return requests.inboxes();
    }

    /** The store of its state. */
    public ConsumerStore store() {
        return consumerStore;
    }

    /** Logs pending state changes and returns the journal position after them. A response that exposes the state waits until that is durable. */
    public long position() {
        if (context.isOpen) {
            context.misses.log();
            state.log(consumerStore);
        }
        return consumerStore.position();
    }

    /** The consumer info, with {@code shown} as its configuration. */
    public ConsumerInfo info(ConsumerConfig shown) {
        return context.store.query(() -> progress.info(shown, created, group));
    }

    /** How it has fared lately. */
    public ConsumerProgress progress() {
        return context.store.query(progress::read);
    }

    /** Processes an ack whose subject names this consumer. */
    public void receiveAck(Message message) {
        inbound.receiveAck(message);
    }

    /** Answers a redrive. The outcome is durable at the consumer's {@link #position}. */
    public RedriveOutcome offer(RedriveOffer offer) {
        RedriveOutcome outcome = new RedriveIntake(context, extensions, pendingCount).answer(offer);
        if (offer.letter() != null || outcome.kind() == RedriveOutcome.Kind.SKIPPED) {
            schedule();
        }
        return outcome;
    }

    /** Called before a client's request deletes a message. */
    public void beforeDelete(long sequence) {
        extensions.beforeDelete(sequence);
    }

    /** Deletes its copy of a message that the stream no longer has; returns whether it had one. */
    public boolean deleteCopy(long sequence) {
        return extensions.deleteCopy(sequence);
    }

    /** Its configuration, with the marks of the extensions that are in force. */
    public ConsumerConfig configInForce() {
        return Extensions.shown(context.stream.config(), config(), name());
    }

    private void schedule() {
        lacksReceiver = false;
        if (!scheduled) {
            scheduled = true;
            context.stream.services().lane().execute(round);
        }
    }

    private void runRound() {
        scheduled = false;
        work();
    }

    private void work() {
        if (!context.isOpen || !context.stream.isServing()) {
            return;
        }
        if (consumerStore.hasFailed()) {
            return; // a change that cannot be logged must not be applied
        }
        if (!context.store.attempt(deliver) && !consumerStore.hasFailed()) {
            state.log(consumerStore);
            answers.answer();
            readRetry.in(StreamContext.READ_RETRY_NANOS);
        }
    }

    /** A failed read may end it anywhere: each part reads before it advances. */
    private void deliver() {
        long now = progress.beginRound();
        if (inbound.takeHasAcks()) {
            inactivity.acknowledged(now);
            acks.settle();
        }
        Delivery.End end = pause.stopsDelivery() ? Delivery.End.NO_RECEIVER : delivery.round();
        if (end != Delivery.End.YIELDED && end != Delivery.End.PACED) {
            extensions.limitQueue();
        }
        state.log(consumerStore);
        extensions.logged();
        answers.answer();
        lacksReceiver = end == Delivery.End.NO_RECEIVER && !context.config().isPush() && requests.isEmpty();
        requests.stalled(end == Delivery.End.STALLED);
        if (end == Delivery.End.YIELDED && !scheduled) {
            scheduled = true;
            context.stream.services().lane().executeNext(round);
        } else if (end == Delivery.End.DRAINED || end == Delivery.End.NO_RECEIVER) {
            requests.drained();
        } else if (end == Delivery.End.DECLINED) {
            requests.declined();
        }
        context.heap.countPending();
        context.misses.confirmIfRead();
        progress.endRound(now);
    }

    @Override
    public void clockSet() {
        context.pendingClock.now();
        schedule();
    }

    @Override
    public @Nullable SubjectFilter indexedFilter() {
        return context.isIndexed ? context.filter() : null;
    }

    @Override
    public void stored(long sequence) {
        context.cursor.stored(sequence);
        pendingCount.stored(sequence);
    }

    @Override
    public void committed(long sequence) {
        if (!lacksReceiver) {
            work();
        } else {
            extensions.limitQueue();
        }
    }

    @Override
    public void removed(
            long sequence,
            byte[] subject,
            int subjectOffset,
            int subjectLength,
            long bytes,
            @Nullable MissCause cause) {
        if (context.filter().matches(subject, subjectOffset, subjectLength)) {
            if (context.cursor.isAhead(sequence) && cause != null && !state.isExcluded(sequence)) {
                context.misses.add(cause, 1);
            }
            push.removed(sequence, subject, subjectOffset, subjectLength);
            pendingCount.removed(sequence, subject, subjectOffset, subjectLength);
            context.cursor.forget(sequence);
            extensions.removed(sequence, bytes);
        }
        int entry = state.pending().find(sequence);
        if (entry != PendingMessages.NONE && state.kept(sequence) == null) {
            if (cause != null) {
                context.misses.addTracked(entry, cause);
            }
            redelivery.gone(entry);
            acks.removed();
            schedule();
        }
    }

    @Override
    public void beforePurge(byte[] filter, long belowSequence) {
        extensions.beforePurge(filter, belowSequence);
    }

    @Override
    public void purgeBegins() {
        pendingCount.value(); // what the count loses in the purge is what was missed
    }

    @Override
    public void purged(byte[] filter, long fromSequence, long toSequence, long first, MissCause cause) {
        if (!context.isOpen || !context.filter().overlaps(filter)) {
            return;
        }
        int before = state.pending().pendingCount();
        long undelivered = pendingCount.value();
        push.purged(filter, fromSequence);
        acks.purged(toSequence, cause);
        context.cursor.forgetPurged(fromSequence, toSequence);
        passPurged(filter, first, before);
        pendingCount.recount();
        context.misses.add(cause, undelivered - pendingCount.value());
        schedule();
    }

    @Override
    public void purgedFew(byte[] subject, long[] sequences, long first, MissCause cause) {
        if (!context.isOpen || !context.filter().matches(subject, 0, subject.length)) {
            return;
        }
        int before = state.pending().pendingCount();
        long undelivered = pendingCount.value();
        for (long sequence : sequences) {
            push.removed(sequence, subject, 0, subject.length);
            pendingCount.removed(sequence, subject, 0, subject.length);
            context.cursor.forget(sequence);
            acks.purgedOne(sequence, cause);
        }
        passPurged(subject, first, before);
        context.misses.add(cause, undelivered - pendingCount.value());
        schedule();
    }

    /** Raises the ack floor and the cursor over what a purge has emptied. */
    private void passPurged(byte[] filter, long first, int pendingBefore) {
        long next = new StartPosition(context).afterPurge(filter, first);
        state.raiseFloor(next);
        if (state.pending().pendingCount() < pendingBefore) {
            acks.removed();
        }
        context.cursor.raise(next);
        extensions.purged();
    }

    @Override
    public boolean isInterestedIn(byte[] subject, int offset, int length) {
        return context.filter().matches(subject, offset, length);
    }

    @Override
    public boolean needs(long sequence) {
        return context.needs(sequence);
    }

    @Override
    public long delivered() {
        return state.deliveredStream();
    }

    @Override
    public void streamUpdated() {
        extensions.configured();
        delivery.configured();
        if (pause.streamUpdated()) {
            schedule();
        }
    }

    @Override
    public void streamClosed(boolean deleted) {
        if (deleted) {
            deleted(); // its stored state is deleted with the stream's
        } else {
            stop();
        }
    }

    /** Stops the consumer until the server restarts, and notifies waiting clients. */
    public void stop() {
        close("409 Server Shutdown", true);
    }

    /** Stops the consumer on this server because another server takes it over, and notifies waiting clients. */
    public void resign() {
        if (PullHandover.appliesTo(context)) {
            requests.handOver();
        }
        close(PullHandover.LEADERSHIP_CHANGE, true);
    }

    /** Applies a new configuration; the caller has validated and stored it. The pause is not affected: see {@link #pause}. */
    public void update(ConsumerConfig newConfig) {
        ConsumerConfig old = context.config();
        ConsumerConfig config =
                newConfig.toBuilder().pauseUntil(old.pauseUntil()).build();
        SubjectFilter oldFilter = context.filter();
        boolean isFilterChanged = context.config(config);
        extensions.configured();
        if (isFilterChanged) {
            context.cursor.filterChanged();
            pendingCount.recount();
            context.stream.removeListener(this);
            listen();
            context.stream.interestLost(oldFilter, context.store.firstSequence());
        }
        if (!config.deliverSubject().equals(old.deliverSubject())) {
            redelivery.expireAll();
        }
        redelivery.configured();
        acks.configured();
        delivery.configured();
        push.configured();
        if (config.inactiveThresholdNanos() != old.inactiveThresholdNanos()) {
            inactivity.configured();
        }
        if (config.priorityPolicy() != old.priorityPolicy()) {
            group.clear();
        }
        schedule();
    }

    /** Pauses delivery until the given time, or resumes it (null, or a time in the past). Returns the configuration to be stored. */
    public ConsumerConfig pause(@Nullable Instant until) {
        context.config(context.config().toBuilder().pauseUntil(until).build());
        pause.configured();
        advisories.paused(until);
        schedule();
        return context.config();
    }

    /** The remaining pause in nanoseconds, 0 if not paused. */
    public long pauseRemainingNanos() {
        return pause.remainingNanos();
    }

    private void pauseEnded() {
        advisories.paused(context.config().pauseUntil());
        schedule();
    }

    /**
     * Restarts delivery at another sequence and discards the pending messages.
     *
     * @param sequence the stream sequence, 0 for the ack floor
     * @return the sequence at which delivery continues
     * @throws dev.natsbroker.broker.jetstream.model.JetStreamException if the deliver policy does not allow it
     */
    public long reset(long sequence) {
        long from = context.store.query(() -> resetRules().check(sequence));
        StartPosition start = new StartPosition(context);
        long last = context.store.lastSequence();
        long[] lasts = start.isLastPerSubject() && from <= last
                ? context.store.query(() -> start.lastOfSubjects(from, last))
                : null;
        acks.settle(); // otherwise an ack in this batch would count as activity after the reset
        extensions.abandonHeld("the consumer was reset");
        extensions.rewind(from, sequence == 0 && lasts == null);
        if (lasts != null) {
            context.cursor.moveTo(lasts, last + 1);
        }
        context.misses.deliveredAgainFrom(from);
        state.start(from, lasts == null ? 0 : last);
        context.withheldLimit.forgetSent();
        redelivery.reset();
        unlogged.reset();
        push.reset();
        extensions.configured();
        pendingCount.recount();
        state.log(consumerStore);
        context.stream.interestLost(context.filter(), context.store.firstSequence());
        schedule();
        return from;
    }

    /** Where a reset may go. */
    public ResetRules resetRules() {
        return new ResetRules(context);
    }

    /** Unpins the pinned client. */
    public void unpin() {
        group.unpin("admin");
    }

    /** Deletes the consumer and its stored state, and notifies waiting clients. */
    public void delete() {
        if (context.isOpen) {
            context.misses.log();
            state.log(consumerStore);
            consumerStore.delete(); // first: if it fails, the consumer is still there
            deleted();
            // Messages that ran out of deliveries may be below the ack floor.
            context.stream.interestLost(context.filter(), context.store.firstSequence());
        }
    }

    private void deleted() {
        extensions.abandonHeld("the consumer was deleted");
        close("409 Consumer Deleted", false);
        advisories.deleted();
    }

    private void close(String line, boolean withRest) {
        if (!context.isOpen) {
            return;
        }
        if (!consumerStore.hasFailed()) {
            context.misses.log();
            state.log(consumerStore);
            answers.answer();
        }
        context.misses.report();
        context.isOpen = false;
        context.heap.countPending();
        interests.unsubscribe();
        context.stream.removeListener(this);
        readRetry.cancel();
        inactivity.stop();
        pause.stop();
        delivery.stop();
        redelivery.stop();
        extensions.stop();
        push.stop();
        group.clear();
        if (withRest) {
            requests.endAll(line);
        } else {
            requests.endAllPlainly(line);
        }
    }
}
