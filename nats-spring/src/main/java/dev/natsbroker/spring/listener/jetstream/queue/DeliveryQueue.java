package dev.natsbroker.spring.listener.jetstream.queue;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries that wait for a worker. Unlike the JDK's blocking queues, it keeps a pack as one list, and hands out parts of that without
 * asking it for its elements. The source bounds its size. Thread-safe.
 */
public final class DeliveryQueue<D extends Delivery> {
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition notEmpty = lock.newCondition();
    private final ArrayDeque<List<D>> lists = new ArrayDeque<>();
    private final NatsClock clock;
    private int takenOfFirst;
    private boolean ended;

    public DeliveryQueue(NatsClock clock) {
        this.clock = clock;
    }

    /** Keeps the list, which must not change. */
    public void addAll(List<D> more) {
        lock.lock();
        try {
            if (!more.isEmpty()) {
                lists.add(more);
            }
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
            return removeOne();
        } finally {
            lock.unlock();
        }
    }

    /** Waits for the next delivery; null if the queue is empty and has ended. */
    @Nullable
    public D take() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            awaitDelivery();
            return removeOne();
        } finally {
            lock.unlock();
        }
    }

    /** Waits for the next delivery, and removes up to {@code max} of one list; none if the queue is empty and has ended. */
    public List<D> take(int max) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            awaitDelivery();
            return lists.isEmpty() ? List.of() : remove(max);
        } finally {
            lock.unlock();
        }
    }

    private void awaitDelivery() throws InterruptedException {
        while (lists.isEmpty() && !ended) {
            notEmpty.await();
        }
    }

    /** Waits until the deadline for a delivery, and removes up to {@code max} of one list; none if the time is up or the queue has ended. */
    public List<D> take(int max, long deadlineNanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            clock.awaitUntil(deadlineNanos, this::awaitDelivery);
            return lists.isEmpty() ? List.of() : remove(max);
        } finally {
            lock.unlock();
        }
    }

    private boolean awaitDelivery(long time, TimeUnit unit) throws InterruptedException {
        long left = unit.toNanos(time);
        while (lists.isEmpty() && !ended && left > 0) {
            left = notEmpty.awaitNanos(left);
        }
        return !lists.isEmpty() || ended;
    }

    public List<D> removeAll() {
        return removeIf(any -> true);
    }

    /** Removes and returns the deliveries that match, oldest first. */
    public List<D> removeIf(Predicate<D> condition) {
        lock.lock();
        try {
            List<D> removed = new ArrayList<>();
            List<D> kept = new ArrayList<>();
            while (!lists.isEmpty()) {
                remove(Integer.MAX_VALUE)
                        .forEach(delivery -> (condition.test(delivery) ? removed : kept).add(delivery));
            }
            if (!kept.isEmpty()) {
                lists.add(kept);
            }
            return removed;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable D removeOne() {
        if (lists.isEmpty()) {
            return null;
        }
        D next = lists.element().get(takenOfFirst);
        skip(1);
        return next;
    }

    private List<D> remove(int max) {
        List<D> first = lists.element();
        int count = Math.min(max, first.size() - takenOfFirst);
        List<D> removed = first.subList(takenOfFirst, takenOfFirst + count);
        skip(count);
        return removed;
    }

    private void skip(int count) {
        takenOfFirst += count;
        if (takenOfFirst == lists.element().size()) {
            lists.remove();
            takenOfFirst = 0;
        }
    }

    /** The deliveries that wait now, oldest first. */
    public List<D> snapshot() {
        List<List<D>> waiting;
        int taken;
        lock.lock();
        try {
            waiting = List.copyOf(lists);
            taken = takenOfFirst;
        } finally {
            lock.unlock();
        }
        return waiting.stream().flatMap(List::stream).skip(taken).toList();
    }
}
