package dev.natsbroker.broker.cluster;

import dev.natsbroker.broker.protocol.CloseReason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/** Counts what came from other servers and went there, over connections that have ended as well. Thread-safe. */
public final class PeerStatistics {
    private final ReentrantLock lock = new ReentrantLock();
    private final Set<PeerConnection> open = new HashSet<>();
    private PeerTraffic ended = PeerTraffic.NONE;
    private final AtomicLong slow = new AtomicLong();
    private final AtomicLong stale = new AtomicLong();

    PeerStatistics() {}

    void opened(PeerConnection connection) {
        lock.lock();
        try {
            open.add(connection);
        } finally {
            lock.unlock();
        }
    }

    void ended(PeerConnection connection, CloseReason reason) {
        lock.lock();
        try {
            if (open.remove(connection)) {
                ended = ended.plus(connection.traffic());
            }
        } finally {
            lock.unlock();
        }
        switch (reason) {
            case SLOW_CONSUMER_PENDING_BYTES, SLOW_CONSUMER_WRITE_DEADLINE -> slow.incrementAndGet();
            case STALE_CONNECTION -> stale.incrementAndGet();
            default -> {}
        }
    }

    /** The open connections of a kind, also those that have not logged in. */
    List<PeerConnection> open(String kind) {
        lock.lock();
        try {
            return open.stream().filter(each -> each.kindName().equals(kind)).toList();
        } finally {
            lock.unlock();
        }
    }

    /** All messages since the start. */
    public PeerTraffic traffic() {
        lock.lock();
        try {
            PeerTraffic sum = ended;
            for (PeerConnection connection : open) {
                sum = sum.plus(connection.traffic());
            }
            return sum;
        } finally {
            lock.unlock();
        }
    }

    /** How many connections were cut off because the other server did not take its messages. */
    public long slow() {
        return slow.get();
    }

    /** How many connections were given up because the other server did not answer. */
    public long stale() {
        return stale.get();
    }
}
