package dev.natsbroker.broker.vitals;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * Compares the clocks of a JetStream cluster, and corrects the {@link AgreedClock}. Owned by the control lane. The time is, in this order:
 *
 * <ol>
 *   <li>that of a majority of the servers;
 *   <li>the one that this server has last had from a majority, continued by its monotonic clock;
 *   <li>the one that another server has from a majority;
 *   <li>the earliest of all, because that expires nothing early.
 * </ol>
 */
public final class PeerClocks {
    private static final long TOLERANCE_NANOS = AgreedClock.TOLERANCE.toNanos();

    /** Each change of the correction is a step of the clock, which all streams record. */
    private static final long STEP_MIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Outlasts the time in which clocks that are all set are believed. */
    private static final long LASTING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String self;
    private final AgreedClock clock;
    private final LongSupplier timeouts;
    private final Map<String, RemoteClock> machineClocks = new TreeMap<>();
    private final Map<String, RemoteClock> agreedClocks = new TreeMap<>();
    private final Map<String, Long> wrongSince = new HashMap<>();
    private boolean hasMajority;
    private boolean hadMajority;
    private volatile ClockOffsets offsets = ClockOffsets.NONE;

    /** @param timeouts the monotonic time in which heartbeats are sent */
    public PeerClocks(String self, AgreedClock clock, LongSupplier timeouts) {
        this.self = self;
        this.clock = clock;
        this.timeouts = timeouts;
    }

    /** Records the clock of another server's machine and its {@link #agreedMillis}; 0 is unknown. */
    public void heard(String server, long machineMillis, long agreedMillis) {
        read(machineClocks, server, machineMillis);
        read(agreedClocks, server, agreedMillis);
    }

    private void read(Map<String, RemoteClock> clocks, String server, long millis) {
        if (millis == 0) {
            clocks.remove(server);
        } else {
            long base = TimeUnit.MILLISECONDS.toNanos(millis) - clock.nanoTime();
            clocks.computeIfAbsent(server, first -> new RemoteClock(base)).read(base, timeouts.getAsLong());
        }
    }

    /** Corrects the clock. An offline member counts with what it has last shown. */
    public void review(Set<String> members, Predicate<String> isOnline) {
        machineClocks.keySet().removeIf(server -> !members.contains(server) && !isOnline.test(server));
        agreedClocks.keySet().retainAll(machineClocks.keySet());
        int servers = Math.max(members.size(), machineClocks.size() + 1);
        long began = clock.nanoTime();
        clock.correct((date, present) -> {
            long now = clock.nanoTime();
            // After a pause between the two readings, all other clocks would seem to be ahead.
            boolean wasPaused = now - began >= STEP_MIN_NANOS;
            return wasPaused ? present : damped(wantedCorrection(servers, date, now, present), present);
        });
        offsets = measure(isOnline);
    }

    private long wantedCorrection(int servers, long date, long now, long present) {
        long[] all = LongStream.concat(LongStream.of(0), offsetsOf(machineClocks, date, now))
                .sorted()
                .toArray();
        long median = all[(all.length - 1) / 2];
        hasMajority = Arrays.stream(all)
                        .filter(offset -> Math.abs(offset - median) <= TOLERANCE_NANOS)
                        .count()
                > servers / 2;
        hadMajority |= hasMajority && servers > 1; // a clock does not confirm itself
        if (hasMajority) {
            return median;
        }
        return hadMajority ? present : offsetsOf(agreedClocks, date, now).min().orElse(all[0]);
    }

    private static LongStream offsetsOf(Map<String, RemoteClock> clocks, long date, long now) {
        return clocks.values().stream().mapToLong(other -> other.dateAt(now) - date);
    }

    /** A clock at the edge of the tolerance must not step to and fro. */
    private static long damped(long wanted, long present) {
        if (Math.abs(wanted) <= (present == 0 ? TOLERANCE_NANOS : TOLERANCE_NANOS / 2)) {
            return 0;
        }
        return Math.abs(wanted - present) < STEP_MIN_NANOS ? present : wanted;
    }

    private ClockOffsets measure(Predicate<String> isOnline) {
        Duration own = Duration.ofNanos(-clock.correctionNanos());
        Map<String, Duration> others = new TreeMap<>();
        Map<String, Duration> wrong = new TreeMap<>(own.isZero() ? Map.of() : Map.of(self, own));
        machineClocks.forEach((server, other) -> {
            if (isOnline.test(server)) {
                long offset = other.dateAt(clock.nanoTime()) - clock.epochNanos();
                others.put(server, Duration.ofNanos(offset).minus(own));
                if (Math.abs(offset) > TOLERANCE_NANOS) {
                    wrong.put(server, Duration.ofNanos(offset));
                }
            }
        });
        retainLasting(wrong.keySet());
        return new ClockOffsets(own, others, wrong, hasMajority);
    }

    private void retainLasting(Set<String> wrong) {
        long now = timeouts.getAsLong();
        wrongSince.keySet().retainAll(wrong);
        wrong.removeIf(server -> now - wrongSince.computeIfAbsent(server, first -> now) < LASTING_NANOS);
    }

    /** The time since 1970 if this server has it from a majority; otherwise 0. */
    public long agreedMillis() {
        return hadMajority ? clock.now().toEpochMilli() : 0;
    }

    /** The servers, also this one, whose clocks differ from the majority's now. */
    public Set<String> outvoted() {
        return hadMajority ? Set.copyOf(wrongSince.keySet()) : Set.of();
    }

    /** As of the last review. Thread-safe. */
    public ClockOffsets offsets() {
        return offsets;
    }
}
