package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.LimitOptions;
import dev.natsbroker.broker.jetstream.engine.disk.MessageHeap;
import dev.natsbroker.broker.jetstream.engine.limits.AccountResources;
import dev.natsbroker.broker.jetstream.engine.log.StreamQuantum;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.engine.storage.StreamStorage;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.stream.core.KeptMemory;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.routing.ApiGuard;
import dev.natsbroker.broker.routing.GuardedPublisher;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.subject.Matches;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One account as the streams of one lane see it. Owned by the lane. */
final class AccountOnLane implements StreamHost {
    /**
     * The replicas of a stream.
     *
     * @param count the configured number of replicas, which selects the account's tier
     * @param storage the storage on this server
     * @param servers the servers that hold the stream
     */
    record Replicas(int count, StreamStorage storage, Supplier<@Nullable ClusterInfo> servers) {}

    private static final byte[] SID = {'0'};
    private static final MessageSink NO_RECEIVER = (message, subscription, batch) -> false;

    private final JetStreamSetup setup;
    private final Account account;
    private final LaneResources lane;
    private final LimitOptions limits;
    private final AccountResources resources;
    private final MessageHeap heap;
    private final StorageWatch storageWatch;
    private final Publisher requester;
    private final Publisher publisher;
    private final Replicas replicas;
    private final ServedSubjects served = new ServedSubjects();
    private @Nullable StreamQuantum share;
    private @Nullable UnservedRequests unserved;
    private boolean isWithdrawn;

    AccountOnLane(
            JetStreamSetup setup,
            Account account,
            AccountResources resources,
            MessageHeap heap,
            StorageWatch storageWatch,
            Replicas replicas) {
        this.setup = setup;
        this.replicas = replicas;
        this.account = account;
        this.lane = replicas.storage.lane();
        this.limits = setup.limits();
        this.resources = resources;
        this.heap = heap;
        this.storageWatch = storageWatch;
        this.requester = lane.publishers().of(account);
        this.publisher = new GuardedPublisher(requester, new ApiGuard(account.name(), setup.log()));
    }

    @Override
    public String account() {
        return account.name();
    }

    @Override
    public @Nullable String domain() {
        return setup.server().domain();
    }

    @Override
    public String serverName() {
        return setup.server().name();
    }

    @Override
    public int maxPayload() {
        return limits.maxPayloadBytes();
    }

    @Override
    public boolean verifiesSenderOf(Message message) {
        return account.verifiesSenderOf(message);
    }

    @Override
    public long maxPending() {
        return limits.maxPendingBytes();
    }

    @Override
    public Publisher publisher() {
        return publisher;
    }

    @Override
    public Publisher requester() {
        return requester;
    }

    @Override
    public void awaitReceiver(byte[] subject, long waitedNanos, BooleanSupplier attempt, Runnable giveUp) {
        if (unserved == null) {
            unserved = new UnservedRequests(account, lane.lane());
        }
        unserved.add(subject, waitedNanos, attempt, giveUp);
    }

    @Override
    public @Nullable Publisher systemPublisher() {
        Account system = setup.systemAccount().get();
        return system == null ? null : lane.publishers().of(system);
    }

    @Override
    public OutboundMessage outbound() {
        return lane.outbound();
    }

    @Override
    public Subscription subscribe(String subject, @Nullable String queue, LaneReceiver receiver) {
        MessageSink sink = receiver instanceof StreamQuantum.Gate gate
                ? gate.sinkIn(lane.intake())
                : lane.intake().sinkOf(receiver);
        Subscription subscription = new Subscription(sink, bytes(subject), queue == null ? null : bytes(queue), SID);
        account.interest().add(subscription);
        return subscription;
    }

    @Override
    public Subscription serve(String subject, @Nullable String queue, LaneReceiver receiver) {
        Subscription subscription = subscribe(subject, queue, receiver);
        if (isReplicated()) {
            served.add(subscription, receiver);
        }
        return subscription;
    }

    @Override
    public Subscription announce(String subject, String queue) {
        Subscription subscription = new Subscription(NO_RECEIVER, bytes(subject), bytes(queue), SID);
        account.interest().add(subscription);
        return subscription;
    }

    @Override
    public LaneReceiver withinShare(LaneReceiver receiver) {
        if (share == null) {
            share = replicas.storage.newShare();
        }
        return share == null ? receiver : share.new Gate(receiver);
    }

    @Override
    public void flushShare() {
        if (share != null) {
            share.flush();
        }
    }

    @Override
    public void withdraw() {
        isWithdrawn = true;
        served.withdraw();
    }

    @Override
    public boolean isWithdrawn() {
        return isWithdrawn;
    }

    @Override
    public boolean isServed(byte[] subject) {
        Matches<Subscription> matches = account.interest().match(subject, 0, subject.length);
        return IntStream.range(0, matches.plainCount())
                .anyMatch(i -> Arrays.equals(matches.plain(i).subject(), subject));
    }

    @Override
    public void unsubscribe(Subscription subscription) {
        served.remove(subscription);
        account.interest().remove(subscription);
    }

    @Override
    public Runnable watchInterest(byte[] subject, Runnable onChange) {
        Runnable toLane = () -> lane.lane().execute(onChange);
        account.interest().watch(subject, toLane);
        return () -> account.interest().unwatch(subject, toLane);
    }

    @Override
    public void changeUsage(boolean memory, long before, long after) {
        resources.changeUsage(memory, before, after);
    }

    @Override
    public @Nullable Rejection spaceFor(boolean memory, long bytes) {
        Rejection rejection = resources.spaceFor(memory, bytes, replicas.count);
        return rejection == null && memory && !heap.hasSpaceFor(bytes) ? Rejection.SERVER : rejection;
    }

    @Override
    public long fileBytesMax() {
        return resources.fileBytesMax(replicas.count);
    }

    @Override
    public void refused(boolean memory, Rejection rejection) {
        if (rejection == Rejection.SERVER) {
            storageWatch.refusedByServer(lane, memory);
        } else if (rejection == Rejection.ACCOUNT) {
            storageWatch.refusedByAccount(lane, account, resources.usage(), memory);
        }
    }

    @Override
    public boolean isReplicated() {
        return replicas.storage.isReplicated();
    }

    @Override
    public boolean claimLease(Runnable retry) {
        // The ack of a message delivered just before a leadership transfer would find no subscriber.
        return !isWithdrawn && replicas.storage.claimLease(retry);
    }

    @Override
    public @Nullable ClusterInfo cluster() {
        return replicas.servers.get();
    }

    @Override
    public boolean routesToPartitions() {
        return account.routesToPartitions();
    }

    @Override
    public boolean isRoutedTo(byte[] whole, SuccessorMarks marks) {
        byte[] prefix = account.partitionGroups();
        return prefix != null && marks.include(prefix, whole);
    }

    @Override
    public boolean hasStream(String name) {
        return account.captured().hasStream(name);
    }

    @Override
    public boolean isStreamName(String name) {
        return account.streamNames().contains(name);
    }

    @Override
    public Runnable watchStreamName(String name, Runnable onChange) {
        return account.streamNames().watch(name, () -> lane.lane().execute(onChange));
    }

    @Override
    public HeapBudget heap() {
        return account.heap();
    }

    @Override
    public KeptMemory keptMemory() {
        return resources.keptMemory();
    }

    @Override
    public RandomGenerator secrets() {
        return setup.storage().secrets();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /**
     * The subscriptions through which a replicated stream and its consumers receive requests. A request from another server is dropped silently if
     * its subscription has ended when it arrives, so the other servers are notified first. Owned by the lane.
     */
    private final class ServedSubjects {
        private final Map<Subscription, LaneReceiver> announced = new LinkedHashMap<>();
        private final Map<Subscription, Subscription> standIns = new HashMap<>();

        void add(Subscription subscription, LaneReceiver receiver) {
            announced.put(subscription, receiver);
        }

        void remove(Subscription subscription) {
            announced.remove(subscription);
            Subscription standIn = standIns.remove(subscription);
            if (standIn != null) {
                account.interest().remove(standIn);
            }
        }

        /** Withdraws the interest from other servers only. */
        void withdraw() {
            announced.forEach(this::withdraw);
            announced.clear();
        }

        private void withdraw(Subscription subscription, LaneReceiver receiver) {
            if (subscription.queue() == null) {
                account.interest().weigh(subscription, 0); // replacing it would miss a message, or receive one twice
            } else { // a queue member with weight 0 is never selected
                Subscription standIn = new Subscription(
                        lane.intake().localSinkOf(receiver),
                        subscription.subject(),
                        subscription.queue(),
                        subscription.sid());
                standIns.put(subscription, standIn);
                account.interest().add(standIn);
                account.interest().remove(subscription);
            }
        }
    }
}
