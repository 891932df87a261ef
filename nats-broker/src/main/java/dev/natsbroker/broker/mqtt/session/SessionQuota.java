package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.MqttKeys;
import dev.natsbroker.broker.mqtt.packet.PacketException;
import dev.natsbroker.broker.mqtt.packet.ReasonCode;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.mqtt.store.RecordStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Counts the kept sessions of an account and their filters, and refuses those beyond its limits. It knows what this server writes at once, and
 * what others write from the next sweep on. Thread-safe, except where noted.
 */
final class SessionQuota {
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The entries of a kept session here and in the sweeper. */
    private static final int SESSION_BYTES = 250;

    /** The sessions that have begun on this server in the minute from {@code startNanos} on. */
    private record Minute(long startNanos, long sessions) {
        Minute plusOne(long nowNanos) {
            return sessions == 0 || nowNanos - startNanos >= MINUTE_NANOS
                    ? new Minute(nowNanos, 1)
                    : new Minute(startNanos, sessions + 1);
        }
    }

    private final Map<String, Integer> filtersByKey = new ConcurrentHashMap<>();
    private final AtomicLong filters = new AtomicLong();
    private final AtomicReference<Minute> minute = new AtomicReference<>(new Minute(0, 0));
    private final HeapBudget.Share heap;
    private volatile boolean hasRefused;

    /** Owned by the sweeper's loop. */
    private long recountedNanos;

    SessionQuota(long nowNanos, HeapBudget budget) {
        this.heap = budget.newShare();
        this.recountedNanos = nowNanos;
    }

    /** Notes whether a kept session is stored under a key, and how many filters it has. */
    void note(String key, boolean isKept, int count) {
        if (!isKept) {
            remove(key);
        } else {
            Integer before = filtersByKey.put(key, count);
            filters.addAndGet((long) count - Objects.requireNonNullElse(before, 0));
            heap.add(before == null ? SESSION_BYTES : 0);
        }
    }

    private void remove(String key) {
        Integer before = filtersByKey.remove(key);
        if (before != null) {
            filters.addAndGet(-before);
            heap.add(-SESSION_BYTES);
        }
    }

    /** Counts the client ids that the sweeper keeps; negative when it drops them. */
    void holdClientIds(long bytes) {
        heap.add(bytes);
    }

    /** The records are about to be read anew. */
    void clear() {
        filtersByKey.keySet().forEach(this::remove);
    }

    /** Counts a kept session that has no record yet, or throws the refusal of its CONNECT. */
    void admitSession(String key, MqttLoop loop) {
        if (filtersByKey.containsKey(key)) {
            return;
        }
        BrokerOptions options = loop.options();
        if (exceeds(filtersByKey.size() + 1L, options.get(MqttKeys.MAX_SESSIONS))) {
            hasRefused = true;
            throw refusal(
                    loop,
                    "the account may keep " + options.get(MqttKeys.MAX_SESSIONS)
                            + " sessions: raise mqtt max_sessions, or end unused ones");
        }
        if (!heap.admits(SESSION_BYTES)) {
            hasRefused = true;
            throw refusal(
                    loop, heap.shortage("the account's kept sessions") + ": raise the heap (-Xmx), or end unused ones");
        }
        long now = loop.clients().clock().nanoTime();
        if (exceeds(
                minute.updateAndGet(last -> last.plusOne(now)).sessions,
                options.get(MqttKeys.MAX_NEW_SESSIONS_PER_MINUTE))) {
            throw refusal(
                    loop,
                    "the account may begin " + options.get(MqttKeys.MAX_NEW_SESSIONS_PER_MINUTE)
                            + " kept sessions in a minute: raise mqtt max_new_sessions_per_minute, or reuse client ids");
        }
        heap.add(filtersByKey.putIfAbsent(key, 0) == null ? SESSION_BYTES : 0);
    }

    private static PacketException refusal(MqttLoop loop, String problem) {
        loop.count(MqttCounters.Event.SESSION_REFUSED);
        return new PacketException(ReasonCode.QUOTA_EXCEEDED, problem);
    }

    /** Whether the kept sessions may have so many filters more than are stored. */
    boolean hasRoomForFilters(int more, BrokerOptions options) {
        if (exceeds(filters.get() + more, options.get(MqttKeys.MAX_SESSION_FILTERS))) {
            hasRefused = true;
            return false;
        }
        return true;
    }

    private static boolean exceeds(long count, long max) {
        return max > 0 && count > max;
    }

    /**
     * After refusals, checks once a minute that the counted sessions exist: no sweep sees a record that an operator has purged, or one whose
     * first write has failed. Called on the sweeper's loop.
     */
    CompletableFuture<Void> recountIfDue(RecordStore records, long nowNanos) {
        if (!hasRefused || nowNanos - recountedNanos < MINUTE_NANOS) {
            return Stages.done();
        }
        hasRefused = false;
        recountedNanos = nowNanos;
        Set<String> missing = new HashSet<>(filtersByKey.keySet());
        return records.scan(0, stored -> {
                    if (!stored.json().isEmpty()) {
                        missing.remove(stored.key());
                    }
                })
                .thenRun(() -> missing.forEach(this::remove));
    }
}
