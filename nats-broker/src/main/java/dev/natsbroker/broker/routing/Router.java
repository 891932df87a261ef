package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.DenialNotice;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSender;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.MappingTable;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.trace.Trace;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Delivers messages to their receivers: every plain subscription that matches, and one member of each queue group.
 *
 * <p>There is one router for each publishing thread; it owns its caches and its batch.
 */
public final class Router {
    private static final byte[] NO_SUBJECT = {};
    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final DeliveryBatch batch;
    private final RandomGenerator random;
    private final RemoteDelivery remote;
    private final Tracing tracing;
    private final UnroutedMessages unrouted;
    private final PackRouting packs;
    private final AccountHops hops = new AccountHops();
    private final OutboundMessage withSender = new OutboundMessage();
    private final ReadTime time = new ReadTime();
    private final RecentReceivers recent = new RecentReceivers(this::clearCaches);
    private final Function<Account, MatchCache> newCache = account -> new MatchCache(account, recent);
    private final Map<Account, MatchCache> caches = new IdentityHashMap<>();

    /** A router for the thread that owns {@code batch}; {@code random} picks queue members. */
    public Router(DeliveryBatch batch, RandomGenerator random) {
        this(batch, random, null);
    }

    /** A router whose messages may {@linkplain UnroutedMessages wait} for a receiver. {@code thread} runs a task on its thread, and flushes. */
    public Router(DeliveryBatch batch, RandomGenerator random, @Nullable Executor thread) {
        this.unrouted = new UnroutedMessages(this, thread);
        this.batch = batch;
        this.random = random;
        this.remote = new RemoteDelivery(this, batch, random);
        this.tracing = new Tracing(this, random);
        this.packs = new PackRouting(batch);
    }

    /** Starts the traces of this thread's messages. */
    public Tracing tracing() {
        return tracing;
    }

    /** Routes this thread's packs. */
    public PackRouting packs() {
        return packs;
    }

    /** The deliveries that are staged but not yet flushed. */
    public DeliveryBatch batch() {
        return batch;
    }

    /** The messages that this thread is forwarding to other accounts. */
    AccountHops hops() {
        return hops;
    }

    /** The reused copy of a message that gets a {@link VerifiedSender}. */
    OutboundMessage withSender() {
        return withSender;
    }

    /** The timestamp source for this thread's messages. */
    public ReadTime time() {
        return time;
    }

    /** The source of randomness of this thread. */
    public RandomGenerator random() {
        return random;
    }

    /** This thread's cache for {@code account}; publishers keep it instead of looking it up for each message. */
    public MatchCache cacheOf(Account account) {
        return caches.computeIfAbsent(account, newCache);
    }

    private void clearCaches() {
        caches.values().forEach(MatchCache::clear);
    }

    /** Releases what the caches hold of closed connections, and of removed subscriptions and accounts. */
    public void sweep() {
        recent.clear();
        hops.sweep();
        withSender.forgetOrigin();
        tracing.sweep();
        caches.values().forEach(MatchCache::sweep);
        caches.keySet().removeIf(Account::isRemoved);
    }

    /** Sweeps periodically from now on. Called on the router's thread, which owns {@code timers}. */
    public void keepSweeping(Timers timers) {
        timers.after(SWEEP_NANOS, () -> {
            keepSweeping(timers);
            sweep();
        });
    }

    /**
     * Applies the account's subject mappings to an inbound message. Applied once, to messages published by clients and leaf nodes.
     *
     * @return whether to route the message; if false, the mappings dropped it and its subject is empty
     */
    public static boolean map(Message message, MatchCache matchCache) {
        MappingTable mappings = matchCache.account().mappings();
        if (mappings == null) {
            return true;
        }
        byte[] mapped = mappings.map(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        if (mapped == MappingTable.UNCHANGED) {
            return true;
        }
        byte[] subject = mapped == null ? NO_SUBJECT : mapped;
        message.subject(subject, 0, subject.length);
        return mapped != null;
    }

    /**
     * Delivers {@code message} to the receivers of its subject.
     *
     * @param matchCache this thread's cache for the publisher's account
     * @return how many receivers accepted it; 1 if it waits for one
     */
    public int publish(Message message, MatchCache matchCache, MessageSource source) {
        return publishFor(null, message, matchCache, source);
    }

    /** @param publisher the client to pause if too many messages wait for their receiver */
    int publishFor(@Nullable MessageSender publisher, Message message, MatchCache matchCache, MessageSource source) {
        if (!unrouted.isEmpty() && unrouted.addBehindOthers(publisher, message, matchCache, source)) {
            return 1;
        }
        long denials = batch.denials();
        int taken = route(message, matchCache, source);
        if (batch.denials() != denials && isWithheld(message, matchCache, source, taken)) {
            return 0;
        }
        return taken == 0 && unrouted.add(publisher, message, matchCache, source) ? 1 : taken;
    }

    /** Whether a consumer's message was denied to all that it is meant for. If it has come from another server, tells the consumer. */
    private boolean isWithheld(Message message, MatchCache matchCache, MessageSource source, int taken) {
        boolean isTooLarge = batch.sizeDenial() != null;
        if (!message.awaitsAck()
                || (taken > 0 && (isTooLarge || DeniedDeliveries.hasPermittedAddressee(message, matchCache, source)))) {
            return false;
        }
        ConnectionKind from = source.kind();
        if (from == ConnectionKind.ROUTE || from == ConnectionKind.GATEWAY || from == ConnectionKind.LEAF) {
            route(DenialNotice.of(message, isTooLarge), matchCache, MessageSource.SYSTEM);
        }
        return true;
    }

    /** Tells the sender of a request that nobody has taken it. */
    void answerNoResponders(Message request, MatchCache matchCache) {
        unrouted.answerNoResponders(request, matchCache);
    }

    /** Delivers to the present receivers. */
    int route(Message message, MatchCache matchCache, MessageSource source) {
        Receivers receivers =
                matchCache.find(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        Matches<Subscription> matches = receivers.matches();
        if (source.isForGroupsOnly()
                || (source == MessageSource.SERVICE_IMPORT && receivers.isImported())
                || SuccessorMarks.of(source) != null) {
            return remote.deliver(message, receivers, matchCache.account(), source, null);
        }
        if (!receivers.isLocal()) {
            return remote.deliver(message, receivers, matchCache.account(), source);
        }
        MessageSink skipped = source.skipped();
        int taken = 0;
        for (int i = 0, n = matches.plainCount(); i < n; i++) {
            if (offer(message, matches.plain(i), skipped)) {
                taken++;
            }
            batch.flushIfWide();
        }
        for (int g = 0, n = matches.groupCount(); g < n; g++) {
            if (source.isFor(matches.queue(g)) && offerToGroup(message, matches, g, skipped)) {
                taken++;
            }
        }
        return taken;
    }

    /** Delivers a message that may be traced. */
    public int publish(Message message, MatchCache matchCache, MessageSource source, @Nullable Trace trace) {
        if (trace == null) {
            return publish(message, matchCache, source);
        }
        Receivers receivers =
                matchCache.find(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
        long denials = batch.denials();
        int taken = remote.deliver(
                message,
                receivers,
                matchCache.account(),
                source,
                new TracedDelivery(trace, matchCache.account().name(), source, batch));
        return batch.denials() != denials && isWithheld(message, matchCache, source, taken) ? 0 : taken;
    }

    /** Offers the message to a random member, then to each following member until one accepts it. */
    private boolean offerToGroup(
            Message message, Matches<Subscription> matches, int group, @Nullable MessageSink skipped) {
        int size = matches.groupSize(group);
        int start = size == 1 ? 0 : random.nextInt(size);
        for (int left = size - 1; left > 0 && matches.member(group, start).lacksRoomFor(message, batch); left--) {
            start = (start + 1) % size;
        }
        for (int i = 0; i < size; i++) {
            int member = start + i < size ? start + i : start + i - size;
            if (offer(message, matches.member(group, member), skipped)) {
                return true;
            }
        }
        return false;
    }

    private boolean offer(Message message, Subscription subscription, @Nullable MessageSink skipped) {
        MessageSink sink = subscription.sink();
        return sink != skipped && sink.deliver(message, subscription, batch);
    }

    /** Whether the subject has a subscriber. */
    public static boolean hasInterest(byte[] subject, int offset, int length, MatchCache matchCache) {
        Matches<Subscription> matches = matchCache.find(subject, offset, length).matches();
        return matches.groupCount() > 0 || hasPlainListener(matches);
    }

    static boolean hasInterestBesidePartitions(byte[] subject, int offset, int length, MatchCache matchCache) {
        Receivers receivers = matchCache.find(subject, offset, length);
        return receivers.matches().groupCount() > receivers.partitioned().size()
                || hasPlainListener(receivers.matches());
    }

    private static boolean hasPlainListener(Matches<Subscription> matches) {
        for (int i = 0, n = matches.plainCount(); i < n; i++) {
            if (!matches.plain(i).sink().isObserver()) {
                return true;
            }
        }
        return false;
    }

    /** Whether a member of {@code queue} subscribes to the subject. */
    public static boolean hasInterest(byte[] subject, byte[] queue, MatchCache matchCache) {
        Matches<Subscription> matches =
                matchCache.find(subject, 0, subject.length).matches();
        for (int g = 0; g < matches.groupCount(); g++) {
            if (Arrays.equals(matches.queue(g), queue)) {
                return true;
            }
        }
        return false;
    }

    /** The first plain subscription of {@code sink} that receives {@code subject}, or null. */
    public static @Nullable Subscription plainSubscription(
            MessageSink sink, byte[] subject, int offset, int length, MatchCache matchCache) {
        Matches<Subscription> matches = matchCache.find(subject, offset, length).matches();
        for (int i = 0, n = matches.plainCount(); i < n; i++) {
            Subscription subscription = matches.plain(i);
            if (subscription.sink() == sink && !subscription.isClosed()) {
                return subscription;
            }
        }
        return null;
    }
}
