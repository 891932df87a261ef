package dev.natsbroker.broker.runtime;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the heap that clients can make one broker keep. Each holder counts an estimate in a {@link Share}, and asks before it grows. The heap
 * itself is not measured: that would count garbage, and the objects of an application that embeds the broker. Thread-safe.
 *
 * <p>Up to the limit everything is admitted. Beyond it is a reserve, and a holder grows only while it is small compared with what is left of that,
 * so the largest are refused first. Before a smaller one is refused, the largest connection is closed instead.
 */
public final class HeapBudget {

    /** Beyond the limit, a holder may have this part of the remaining reserve. */
    private static final int PART_OF_REST = 4;

    /** Closing a connection that holds less is not worth its reconnect. */
    private static final long CLOSABLE_BYTES_MIN = 32 << 10;

    /** Connections that together hold less than this part of the limit are not why it is reached. */
    private static final int NEGLIGIBLE_PART = 4;

    private final long heapBytes;
    private final long limit;
    private final long ceiling;
    private final long connectionCeiling;
    private final AtomicLong total = new AtomicLong();
    private final AtomicLong closableTotal = new AtomicLong();
    private final Set<Share> closable = ConcurrentHashMap.newKeySet();

    /** Weak, so that a part that a reload has stopped is neither kept nor counted. Its place is reused, but the list never shrinks. */
    private final List<WeakReference<HeapAllowance>> allowances = new CopyOnWriteArrayList<>();

    /** About the size of the largest closable share, or more; saves a search for each refusal. */
    private volatile long largestBytes;

    /** The budget for a heap of this size. */
    public HeapBudget(long heapBytes) {
        this.heapBytes = heapBytes;
        this.limit = HeapPlan.budgetLimit(heapBytes);
        this.ceiling = HeapPlan.budgetCeiling(heapBytes);
        this.connectionCeiling = HeapPlan.connectionCeiling(heapBytes);
    }

    /** A budget for this JVM's heap. */
    public static HeapBudget ofProcess() {
        return new HeapBudget(ProcessMemory.heapMax());
    }

    /** A share for what no closed connection would free. It leaves the end of the reserve to connections, so that an operator can get in. */
    public Share newShare() {
        return new Share(ceiling, null);
    }

    /**
     * A share that may use all of the reserve.
     *
     * @param close frees the share soon, and is called on any thread; null if it is never closed for others
     */
    public Share newConnectionShare(@Nullable Runnable close) {
        return new Share(connectionCeiling, close);
    }

    /** What all shares hold. */
    public long total() {
        return total.get();
    }

    /** The total beyond which the largest holders are refused. */
    public long limit() {
        return limit;
    }

    /** The total beyond which everything is refused. */
    public long max() {
        return connectionCeiling;
    }

    void register(HeapAllowance allowance) {
        WeakReference<HeapAllowance> added = new WeakReference<>(allowance);
        AtomicBoolean isPlaced = new AtomicBoolean();
        allowances.replaceAll(each -> each.get() == null && !isPlaced.getAndSet(true) ? added : each);
        if (!isPlaced.get()) {
            allowances.add(added);
        }
    }

    /** What the shares and the other allowances leave, but at least its part of what its use is sure of. Allocates nothing. */
    long roomFor(HeapAllowance asking) {
        long others = total.get();
        int alike = 1;
        for (int i = 0; i < allowances.size(); i++) {
            HeapAllowance other = allowances.get(i).get();
            if (other != null && !other.equals(asking)) {
                others += other.held();
                alike += other.use() == asking.use() ? 1 : 0;
            }
        }
        return Math.max(asking.use().assured(heapBytes) / alike, asking.use().sumMax(heapBytes) - others);
    }

    /** What the other allowances of the same use hold. Allocates nothing. */
    long heldBeside(HeapAllowance asking) {
        long held = 0;
        for (int i = 0; i < allowances.size(); i++) {
            HeapAllowance other = allowances.get(i).get();
            if (other != null && !other.equals(asking) && other.use() == asking.use()) {
                held += other.held();
            }
        }
        return held;
    }

    /**
     * The part of its use's limit that one of several threads may have. Half of the limit goes to whoever asks first. Each is also sure of an equal
     * part of the other half, since a thread that is idle gives nothing back.
     */
    long partOfLimit(HeapAllowance asking) {
        int alike = 0;
        for (int i = 0; i < allowances.size(); i++) {
            HeapAllowance each = allowances.get(i).get();
            alike += each != null && each.use() == asking.use() ? 1 : 0;
        }
        long half = asking.use().limit() / 2;
        return Math.max(half / alike, half - heldBeside(asking));
    }

    /** Closes the largest connection if it holds more than {@code bytes}; returns whether its share is about to be free. */
    private boolean closeLargerThan(long bytes) {
        if (largestBytes <= bytes || closableTotal.get() < limit / NEGLIGIBLE_PART) {
            return false;
        }
        Share largest = null;
        for (Share share : closable) {
            if (largest == null || share.held() > largest.held()) {
                largest = share;
            }
        }
        largestBytes = largest == null ? 0 : largest.held();
        if (largest == null || largest.held() <= bytes) {
            return false;
        }
        largest.closeOnce();
        return true;
    }

    /** A sender of requests that has a share of its own for those that await a response. */
    public interface Requester {
        Share openRequests();

        /** Its name in findings. */
        String party();
    }

    /** What one holder makes the server keep. It gives back all that it has added. */
    public final class Share {
        private final AtomicLong held = new AtomicLong();
        private final long totalMax;
        private final @Nullable Runnable close;
        private volatile boolean isClosing;

        private Share(long totalMax, @Nullable Runnable close) {
            this.totalMax = totalMax;
            this.close = close;
        }

        /** Whether it may hold {@code bytes} more. */
        public boolean admits(long bytes) {
            long after = total.get() + bytes;
            if (after <= limit) {
                return true;
            }
            long wanted = held.get() + bytes;
            return wanted <= (totalMax - after) / PART_OF_REST
                    || (closeLargerThan(wanted) && after <= connectionCeiling);
        }

        /** Counts {@code bytes} more, or less if negative, whether they are admitted or not. */
        public void add(long bytes) {
            long now = held.addAndGet(bytes);
            total.addAndGet(bytes);
            if (close == null) {
                return;
            }
            closableTotal.addAndGet(bytes);
            if (now >= CLOSABLE_BYTES_MIN) {
                closable.add(this);
                if (now > largestBytes) {
                    largestBytes = now;
                }
            } else if (now == 0) {
                closable.remove(this);
            }
        }

        /** Replaces the count, for a holder with one owning thread. */
        public void set(long bytes) {
            if (bytes != held()) {
                add(bytes - held());
            }
        }

        public long held() {
            return held.get();
        }

        /** Why it is refused; {@code holders} is a plural, such as "its pull requests". */
        public String shortage(String holders) {
            return "the server is short of heap, and " + holders + " hold " + (held() >> 10) + " KiB";
        }

        private void closeOnce() {
            if (close != null && !isClosing) {
                isClosing = true;
                close.run();
            }
        }
    }
}
