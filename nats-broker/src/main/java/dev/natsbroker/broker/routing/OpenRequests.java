package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.message.Message;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The outstanding requests to the services of one account, indexed by random numbers. Thread-safe.
 *
 * <p>A request that expects a single response has an even number and a reusable slot, so it allocates nothing. A slot is owned by the thread
 * that set its number to {@link #TAKEN}. All other requests, and those that find no free slot, have an odd number and a map entry.
 */
final class OpenRequests {
    /** Sentinel number: a thread is writing or reading the request. */
    static final long TAKEN = -2;

    /** Sentinel number: there is no request. */
    static final long NONE = -1;

    private static final int FEW_SLOTS = 16;
    private static final int MANY_SLOTS = 1024;

    /** The bit of a number that selects the large slot table. The higher bits are the slot index. */
    private static final long OF_MANY = 2;

    private static final int KIND_BITS = 2;
    private static final int DRAWS = 8;

    /** Greater than one, so that expiry checks keep up with insertions. */
    private static final int LOOKS_FOR_OVERDUE = 3;

    private final long numbers;
    private final AtomicReferenceArray<@Nullable OpenRequest> slots =
            new AtomicReferenceArray<>(FEW_SLOTS + MANY_SLOTS);
    private final Map<Long, OpenRequest> others = new ConcurrentHashMap<>();

    /** The map entries without a timer, checked for expiry in round-robin order. */
    private final Queue<OpenRequest> turns = new ConcurrentLinkedQueue<>();

    /** Set once the small slot table has been crowded; a low-traffic service never populates the large table. */
    private volatile boolean isBusy;

    /** Threads may race on this field; a thread whose slot is taken retries. */
    private int nextTurn;

    /** @param numbers the size of the number range; a power of two */
    OpenRequests(long numbers) {
        this.numbers = numbers;
    }

    /** Registers a request that expects a single response; returns its number, or {@link #NONE} if no slot is free. */
    long addToSlot(Message request, Account requester, ServiceResponses.Terms terms, long now, RandomGenerator random) {
        forgetOverdue(now);
        for (int draw = 0; draw < DRAWS; draw++) {
            long number = drawNumber(random);
            OpenRequest slot = takeFreeSlot(number, requester, terms, now);
            if (slot != null) {
                slot.requester = requester.untilRemoved();
                slot.terms = terms;
                slot.replyTo(request.buffer(), request.replyOffset(), request.replyLength(), now);
                slot.number.setRelease(number);
                return number;
            }
        }
        isBusy = true;
        return NONE;
    }

    /** Slots are used round-robin, so the next one is the oldest and probably free. The other bits are random to prevent guessing. */
    private long drawNumber(RandomGenerator random) {
        long turn = nextTurn++ & (MANY_SLOTS - 1);
        return (random.nextLong(numbers) & -((long) MANY_SLOTS << KIND_BITS))
                | turn << KIND_BITS
                | (isBusy ? OF_MANY : 0);
    }

    private @Nullable OpenRequest takeFreeSlot(long number, Account requester, ServiceResponses.Terms terms, long now) {
        int index = slotOf(number);
        OpenRequest slot = slots.get(index);
        if (slot == null) {
            OpenRequest made = new OpenRequest(requester, terms);
            return slots.compareAndSet(index, null, made) ? made : null;
        }
        long present = slot.number.get();
        boolean isFree = present == NONE || (present != TAKEN && slot.isOverdue(now));
        return isFree && slot.number.compareAndSet(present, TAKEN) ? slot : null;
    }

    /** A number maps to one slot, so two open requests never have the same number. */
    private static int slotOf(long number) {
        int bits = (int) (number >> KIND_BITS);
        return (number & OF_MANY) == 0 ? bits & (FEW_SLOTS - 1) : FEW_SLOTS + (bits & (MANY_SLOTS - 1));
    }

    /** Registers a request of any kind and returns its number. */
    long add(OpenRequest request, RandomGenerator random) {
        forgetOverdue(request.lastNanos.get());
        request.count(1);
        long number;
        do {
            number = random.nextLong(numbers) | 1;
            request.number.set(number);
        } while (others.putIfAbsent(number, request) != null);
        if (request.measurement == null) {
            turns.add(request);
        }
        return number;
    }

    /** Forgets all overdue requests that have no timer. */
    void sweep(long now) {
        forgetOverdue(now, turns.size());
    }

    boolean needsSweep() {
        return !turns.isEmpty();
    }

    private boolean remove(long number, OpenRequest request) {
        boolean isRemoved = others.remove(number, request);
        if (isRemoved) {
            request.count(-1);
        }
        return isRemoved;
    }

    private void forgetOverdue(long now) {
        forgetOverdue(now, LOOKS_FOR_OVERDUE);
    }

    private void forgetOverdue(long now, int looks) {
        for (int i = 0; i < looks; i++) {
            OpenRequest next = turns.poll();
            if (next == null) {
                return;
            }
            Long number = next.number.get();
            if (next.isOverdue(now)) {
                remove(number, next);
            } else if (others.get(number) == next) {
                turns.add(next);
            }
        }
    }

    /** Acquires the request with this number, or returns null. The caller may read it until it calls {@link #release}, which it must do. */
    @Nullable
    OpenRequest take(long number) {
        if (!isOfSlot(number)) {
            return others.get(number);
        }
        OpenRequest slot = slots.get(slotOf(number));
        return slot != null && slot.number.compareAndSet(number, TAKEN) ? slot : null;
    }

    /** Releases a request acquired by {@link #take}, and completes it if {@code isOver}; returns false if another thread completed it first. */
    boolean release(long number, OpenRequest request, boolean isOver) {
        if (!isOfSlot(number)) {
            return !isOver || remove(number, request);
        }
        request.number.setRelease(isOver ? NONE : number);
        return true;
    }

    private static boolean isOfSlot(long number) {
        return (number & 1) == 0;
    }
}
