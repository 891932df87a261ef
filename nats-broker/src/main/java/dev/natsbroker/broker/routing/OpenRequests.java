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
 * The requests that one account has not answered yet, by random numbers. Thread-safe.
 *
 * <p>A request that waits for one response has an even number and a slot that is used again, so it makes no garbage. A slot belongs to the
 * thread that has set its number to {@link #TAKEN}. All others, and those that find no slot, have an odd number and an entry in a map.
 */
final class OpenRequests {
    /** In place of a number: a thread fills or reads the request. */
    static final long TAKEN = -2;

    /** In place of a number: there is no request. */
    static final long NONE = -1;

    private static final int FEW_SLOTS = 16;
    private static final int MANY_SLOTS = 1024;

    /** The bit of a number that says that its slot is one of the many. The bits above it name the slot. */
    private static final long OF_MANY = 2;

    private static final int KIND_BITS = 2;
    private static final int DRAWS = 8;

    /** More than one, so that looking keeps up with adding. */
    private static final int LOOKS_FOR_OVERDUE = 3;

    private final long numbers;
    private final AtomicReferenceArray<@Nullable OpenRequest> slots =
            new AtomicReferenceArray<>(FEW_SLOTS + MANY_SLOTS);
    private final Map<Long, OpenRequest> others = new ConcurrentHashMap<>();

    /** The entries of the map that no timer looks after take turns here to be looked at. */
    private final Queue<OpenRequest> turns = new ConcurrentLinkedQueue<>();

    /** Set once the few slots were crowded; a quiet service never fills the many. */
    private volatile boolean isBusy;

    /** Threads may race for it: whose slot is taken draws again. */
    private int nextTurn;

    /** @param numbers how many numbers there are; a power of two */
    OpenRequests(long numbers) {
        this.numbers = numbers;
    }

    /** Notes a request that waits for one response; returns its number, or {@link #NONE} if the slots are crowded. */
    long addToSlot(Message request, Account requester, ServiceResponses.Terms terms, long now, RandomGenerator random) {
        forgetOverdue(now);
        for (int draw = 0; draw < DRAWS; draw++) {
            long number = drawNumber(random);
            OpenRequest slot = takeFreeSlot(number, requester, terms, now);
            if (slot != null) {
                slot.requester = requester;
                slot.terms = terms;
                slot.replyTo(request.buffer(), request.replyOffset(), request.replyLength(), now);
                slot.number.setRelease(number);
                return number;
            }
        }
        isBusy = true;
        return NONE;
    }

    /** Slots take turns: the next one is the oldest, and probably free. The rest of a number is random, so that it cannot be guessed. */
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

    /** A number has one slot, so two open requests never have the same number. */
    private static int slotOf(long number) {
        int bits = (int) (number >> KIND_BITS);
        return (number & OF_MANY) == 0 ? bits & (FEW_SLOTS - 1) : FEW_SLOTS + (bits & (MANY_SLOTS - 1));
    }

    /** Notes any request, and returns its number. */
    long add(OpenRequest request, RandomGenerator random) {
        forgetOverdue(request.lastNanos.get());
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

    private void forgetOverdue(long now) {
        for (int i = 0; i < LOOKS_FOR_OVERDUE; i++) {
            OpenRequest next = turns.poll();
            if (next == null) {
                return;
            }
            Long number = next.number.get();
            if (next.isOverdue(now)) {
                others.remove(number, next);
            } else if (others.get(number) == next) {
                turns.add(next);
            }
        }
    }

    /** The request with this number, or null. It may be read until {@link #release}, which has to follow. */
    @Nullable
    OpenRequest take(long number) {
        if (!isOfSlot(number)) {
            return others.get(number);
        }
        OpenRequest slot = slots.get(slotOf(number));
        return slot != null && slot.number.compareAndSet(number, TAKEN) ? slot : null;
    }

    /** Ends what {@link #take} has begun, and the request if {@code isOver}; returns false if another thread has ended it first. */
    boolean release(long number, OpenRequest request, boolean isOver) {
        if (!isOfSlot(number)) {
            return !isOver || others.remove(number, request);
        }
        request.number.setRelease(isOver ? NONE : number);
        return true;
    }

    private static boolean isOfSlot(long number) {
        return (number & 1) == 0;
    }
}
