package dev.natsbroker.broker.jetstream.consumer;

import static dev.natsbroker.broker.jetstream.store.PendingMessages.NONE;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.SubjectLimit;
import dev.natsbroker.broker.jetstream.rules.ParallelKeys;
import dev.natsbroker.broker.jetstream.rules.SubjectLimitRules;
import dev.natsbroker.broker.jetstream.store.DeadLetterState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import io.netty.util.collection.LongObjectHashMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Limits the unacknowledged messages of each key, and decides which deferred message is delivered next. Everything here is derived from the
 * pending messages and their keys. Owned by the lane.
 *
 * <p>A key is freed only when the ack is durable. Otherwise a crash could bring a message back after its successor was delivered. Likewise a
 * redriven message is delivered only when it is durably taken. Otherwise its ack could be confirmed after a crash, and the redrive bring it again.
 */
final class KeyOrder {
    /** Up to this many keys stay in the table while idle, which spares their next message an insertion and a removal. */
    private static final int KEPT_KEYS_MAX = 16_384;

    /** A key, which heads the circular list of its waiting messages; reused. */
    private static final class Key extends Node {
        long hash;
        long limit;

        /** Its messages that are ready, unacknowledged, or acknowledged but not durably. */
        int active;
    }

    /** A pending message; reused with its entry. It is linked to itself unless it waits. */
    private static class Node {
        @Nullable
        Key key;

        long sequence;
        Node previous = this;
        Node next = this;

        boolean isLinked() {
            return next != this;
        }

        void linkBefore(Node other) {
            previous = other.previous;
            next = other;
            previous.next = this;
            other.previous = this;
        }

        void unlink() {
            previous.next = next;
            next.previous = previous;
            previous = this;
            next = this;
        }
    }

    /** What decides the key of a message, and whether a deferred one is still wanted. */
    private record Settings(boolean isByHeader, List<SubjectLimit> limits, List<String> filters) {}

    private final ConsumerContext context;
    private final PendingMessages pending;
    private final ConsumerAdvisories advisories;
    private final Runnable onFreed;
    private final LongObjectHashMap<Key> keys = new LongObjectHashMap<>();
    private final Deque<Key> spare = new ArrayDeque<>();
    private final Deque<Key> settled = new ArrayDeque<>();
    private final List<Node> nodes = new ArrayList<>();
    private final DueTimes ready = new DueTimes();
    private final StoredMessage stored = new StoredMessage();
    /** The redriven messages that are not durably taken yet, and those of them that are not even logged. */
    private final Set<Long> undurableRedriven = new HashSet<>();

    private final List<Long> unloggedRedriven = new ArrayList<>();
    private KeyRule[] rules = {};
    private @Nullable Settings derivedBy;
    private boolean isByHeader;
    private boolean lacksKey;
    private int unlogged;
    private boolean isLimitReported;

    // The key of the message that was looked at last; a limit of 0 if it has none.
    private long hash;
    private long limit;
    private @Nullable Key known;

    KeyOrder(ConsumerContext context, ConsumerAdvisories advisories, Runnable onFreed) {
        this.context = context;
        this.pending = context.state.pending();
        this.advisories = advisories;
        this.onFreed = onFreed;
    }

    /** Called after a start, an update or a reset. Most updates change no key, and keys in headers cost a read of each pending message. */
    void configured() {
        ConsumerConfig config = context.config();
        Settings settings =
                new Settings(ParallelKeys.inForce(config) > 0, SubjectLimitRules.inForce(config), config.filters());
        if (lacksKey || !settings.equals(derivedBy)) {
            invalidate();
            rebuild(settings);
            derivedBy = settings;
        }
    }

    /** Has the next {@link #configured} derive everything again. */
    void invalidate() {
        derivedBy = null;
    }

    private void rebuild(Settings settings) {
        context.state.onSettled(null);
        isByHeader = settings.isByHeader;
        rules = isByHeader
                ? new KeyRule[] {new HeaderKey()}
                : settings.limits.stream().map(SubjectKey::new).toArray(KeyRule[]::new);
        clear();
        lacksKey = !context.store.attempt(this::deriveKeys);
        if (lacksKey) {
            context.timers.after(StreamContext.READ_RETRY_NANOS, this::retry);
        }
        context.state.onSettled(this::settle);
    }

    private void retry() {
        if (lacksKey && context.isOpen && !context.consumerStore.hasFailed()) {
            configured();
            onFreed.run();
        }
    }

    /** Goes by sequences, because reading a damaged message can remove it. */
    private void deriveKeys() {
        LongStream.Builder delivered = LongStream.builder();
        LongStream.Builder deferred = LongStream.builder();
        for (int entry = pending.first(); entry != NONE; entry = pending.next(entry)) {
            (pending.isDeferred(entry) ? deferred : delivered).add(pending.sequence(entry));
        }
        for (long sequence : delivered.build().toArray()) {
            if (read(sequence) && pending.find(sequence) != NONE) {
                lookAt(stored);
                delivered(pending.find(sequence));
            }
        }
        for (long sequence : deferred.build().toArray()) {
            if (pending.find(sequence) != NONE) {
                enqueueIfWanted(pending.find(sequence));
            }
        }
    }

    private boolean read(long sequence) {
        return isByHeader ? context.read(sequence, stored) : context.readSubject(sequence, stored);
    }

    /** Whether a pending message cannot be read. Any message may have its key, so none may follow until it can. */
    boolean lacksKey() {
        return lacksKey;
    }

    /** False for a consumer that only has dead letters or withheld messages. */
    boolean hasKeys() {
        return rules.length > 0;
    }

    private void clear() {
        keys.clear();
        nodes.clear();
        ready.clear();
        context.withheld.clear();
        for (Key key : settled) {
            key.active = 0;
            key.unlink();
            keys.put(key.hash, key);
        }
        settled.forEach(key -> key.active++);
    }

    /** Queues a message that a redrive has just brought back. */
    void enqueueRedriven(int entry) {
        undurableRedriven.add(pending.sequence(entry));
        unloggedRedriven.add(pending.sequence(entry));
        enqueueIfWanted(entry);
    }

    /** Queues a deferred message, or drops it if the consumer's filter no longer matches it. */
    void enqueueIfWanted(int entry) {
        if (read(pending.sequence(entry))
                && context.filter().matches(stored.buffer(), stored.subjectOffset(), stored.subjectLength())) {
            lookAt(stored);
            enqueue(entry);
        } else if (pending.isUsed(entry)) {
            context.state.ack(entry);
        }
    }

    /** Whether the key of a new message is below its limit. {@link #delivered} and {@link #defer} refer to this message. */
    boolean admits(StoredMessage message) {
        lookAt(message);
        return known == null || known.active < limit;
    }

    /** {@link #delivered} and {@link #defer} then refer to this message. */
    void lookAt(StoredMessage message) {
        limit = 0;
        known = null;
        for (KeyRule rule : rules) {
            if (rule.matches(message)) {
                hash = rule.hashOf(message);
                limit = rule.limit;
                known = keys.get(hash);
                return;
            }
        }
    }

    void delivered(int entry) {
        if (limit > 0) {
            attach(entry).active++;
        }
    }

    /** Defers the message; returns false if too many are deferred. */
    boolean defer(long sequence) {
        if (!isFull()) {
            enqueue(context.state.defer(sequence));
            return true;
        }
        if (!isLimitReported) {
            isLimitReported = true;
            advisories.deferredLimitReached(pending.deferredCount());
        }
        return false;
    }

    boolean isFull() {
        return context.maxAckPending() > 0 && pending.deferredCount() >= context.maxAckPending();
    }

    private void enqueue(int entry) {
        if (limit == 0) {
            ready.add(0, pending.sequence(entry));
        } else {
            Key key = attach(entry);
            nodeOf(entry).linkBefore(key);
            promote(key);
        }
    }

    private Key attach(int entry) {
        Key key = known;
        if (key == null) {
            key = spare.isEmpty() ? new Key() : spare.pop();
            key.hash = hash;
            keys.put(hash, key);
        }
        key.limit = limit;
        Node node = nodeOf(entry);
        node.key = key;
        node.sequence = pending.sequence(entry);
        return key;
    }

    private Node nodeOf(int entry) {
        while (nodes.size() <= entry) {
            nodes.add(new Node());
        }
        return nodes.get(entry);
    }

    private void promote(Key key) {
        while (key.active < key.limit && key.isLinked()) {
            Node first = key.next;
            first.unlink();
            key.active++;
            ready.add(0, first.sequence);
        }
    }

    /** The entry of the oldest deferred message that may be delivered, or none. */
    int nextReady() {
        isLimitReported = isLimitReported && pending.deferredCount() > context.maxAckPending() / 2;
        for (; !ready.isEmpty(); ready.removeFirst()) {
            int entry = pending.find(ready.firstSequence());
            if (entry != NONE
                    && pending.isDeferred(entry)
                    && !nodeOf(entry).isLinked()
                    && !context.withheld.isWaiting(pending.sequence(entry))) {
                return undurableRedriven.isEmpty() || !undurableRedriven.contains(pending.sequence(entry))
                        ? entry
                        : NONE;
            }
        }
        return NONE;
    }

    /** After {@link #nextReady} has found none: whether the next one waits for its redrive to be durable. No new message may overtake it. */
    boolean awaitsRedriven() {
        return !ready.isEmpty();
    }

    private void settle(int entry) {
        context.withheld.remove(pending.sequence(entry));
        if (rules.length == 0) {
            return;
        }
        Node node = nodeOf(entry);
        if (node.isLinked()) {
            node.unlink();
        } else if (node.key != null) {
            settled.add(node.key);
            unlogged++;
        }
        node.key = null;
    }

    /** Called when all changes so far are logged. */
    void logged() {
        int count = unlogged;
        if (count > 0) {
            unlogged = 0;
            context.whenDurable(() -> free(count));
        }
        if (!unloggedRedriven.isEmpty()) {
            List<Long> taken = List.copyOf(unloggedRedriven);
            unloggedRedriven.clear();
            context.whenDurable(() -> {
                taken.forEach(undurableRedriven::remove);
                onFreed.run();
            });
        }
    }

    /**
     * Lets redriven messages take the places of the held ones of their key, once those are durably held. A held message is not delivered again, and
     * may wait for the room among the dead letters that the ack of a redriven one makes. Called when all changes so far are logged.
     */
    void admitRedriven() {
        DeadLetterState state = context.state.extended();
        if (rules.length > 0 && state.redrivenCount() > 0 && !state.failures().isEmpty()) {
            List<Long> held = List.copyOf(state.failures().keySet());
            context.whenDurable(() -> heldByKey(held).forEach(this::admitRedriven));
        }
    }

    private Map<Key, Integer> heldByKey(List<Long> sequences) {
        Map<Key, Integer> counts = new LinkedHashMap<>();
        for (long sequence : sequences) {
            int entry = pending.find(sequence);
            Key key = entry != NONE && pending.isDead(entry) ? nodeOf(entry).key : null;
            if (key != null) {
                counts.merge(key, 1, Integer::sum);
            }
        }
        return counts;
    }

    private void admitRedriven(Key key, int held) {
        for (Node node = key.next; key.active - held < key.limit && !(node instanceof Key); ) {
            Node waiting = node;
            node = node.next;
            if (context.state.kept(waiting.sequence) != null) {
                waiting.unlink();
                key.active++;
                ready.add(0, waiting.sequence);
                onFreed.run();
            }
        }
    }

    private void free(int count) {
        for (int i = 0; i < count; i++) {
            Key key = settled.remove();
            key.active--;
            promote(key);
            if (key.active == 0 && keys.size() > KEPT_KEYS_MAX) {
                keys.remove(key.hash);
                spare.push(key);
            }
        }
        if (pending.deferredCount() > 0) {
            onFreed.run();
        }
    }
}
