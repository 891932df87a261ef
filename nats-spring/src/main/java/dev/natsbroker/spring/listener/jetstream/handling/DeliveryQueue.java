package dev.natsbroker.spring.listener.jetstream.handling;

import dev.natsbroker.spring.NatsClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries that wait for a worker. Unlike the JDK's blocking queues, it takes its lock once for a whole pack or batch. The source bounds
 * its size. Thread-safe.
 */
public final class DeliveryQueue<D extends Delivery> {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition notEmpty = lock.newCondition();
    private final ArrayDeque<D> deliveries = new ArrayDeque<>();
    private final NatsClock clock;
    private boolean ended;

    public DeliveryQueue(NatsClock clock) {
        this.clock = clock;
    }

    public void addAll(Collection<D> more) {
        lock.lock();
        try {
            deliveries.addAll(more);
            for (int i = 0; i < more.size() && lock.hasWaiters(notEmpty); i++) {
                notEmpty.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** From now on, nobody waits when the queue is empty. */
    public void end() {
        lock.lock();
        try {
            ended = true;
            notEmpty.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** Removes the next delivery; null if there is none. */
    @Nullable
    public D poll() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            return deliveries.poll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits for the next delivery; null if the queue is empty and has ended. */
    @Nullable
    public D take() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (deliveries.isEmpty() && !ended) {
                notEmpty.await();
            }
            return deliveries.poll();
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the deadline for a delivery, and removes up to {@code max}; none if the time is up or the queue has ended. */
    public List<D> take(int max, long deadlineNanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            clock.awaitUntil(deadlineNanos, this::awaitDelivery);
            return remove(max);
        } finally {
            lock.unlock();
        }
    }

    private boolean awaitDelivery(long time, TimeUnit unit) throws InterruptedException {
        long left = unit.toNanos(time);
        while (deliveries.isEmpty() && !ended && left > 0) {
            left = notEmpty.awaitNanos(left);
        }
        return !deliveries.isEmpty() || ended;
    }

    public List<D> removeAll() {
        lock.lock();
        try {
            return remove(Integer.MAX_VALUE);
        } finally {
            lock.unlock();
        }
    }

    /** Removes and returns the deliveries that match, oldest first. */
    public List<D> removeIf(Predicate<D> condition) {
        lock.lock();
        try {
            List<D> removed = new ArrayList<>();
            for (D delivery : remove(Integer.MAX_VALUE)) {
                (condition.test(delivery) ? removed : deliveries).add(delivery);
            }
            return removed;
        } finally {
            lock.unlock();
        }
    }

    private List<D> remove(int max) {
        int count = Math.min(max, deliveries.size());
        List<D> removed = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            removed.add(deliveries.remove());
        }
        return removed;
    }

    /** The deliveries that wait now, oldest first. */
    public List<D> snapshot() {
        lock.lock();
        try {
            return new ArrayList<>(deliveries);
        } finally {
            lock.unlock();
        }
    }
}
