package dev.natsbroker.broker.jetstream.store.memory;

import dev.natsbroker.broker.jetstream.store.MatchedSubjects;
import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Maps each sequence to the place of its message and the id of its subject. Uses sorted pages of 1024 sequences, and only pages that hold a
 * message exist, so a gap of billions of sequences costs nothing.
 */
final class SequenceIndex {
    private static final int FIRST_CAPACITY = 16;

    private SequencePage[] pages = new SequencePage[2];
    private int head;
    private int end;
    private long size;

    /** The number of messages. */
    long size() {
        return size;
    }

    /** The place of a message, 0 if there is none. */
    long place(long sequence) {
        SequencePage page = page(sequence);
        int slot = page == null ? SequencePage.NONE : page.slot(sequence);
        return page == null || slot < 0 ? 0 : page.place(slot);
    }

    /** The id of the message's subject, -1 if there is no message. */
    int subject(long sequence) {
        SequencePage page = page(sequence);
        int slot = page == null ? SequencePage.NONE : page.slot(sequence);
        return page == null || slot < 0 ? SequencePage.NONE : page.subject(slot);
    }

    /** Adds a message after all others. */
    void append(long sequence, long place, int subject) {
        SequencePage page = end > head ? pages[end - 1] : null;
        if (page == null || page.base != base(sequence)) {
            page = newPage(sequence);
        }
        page.append(sequence, place, subject);
        size++;
    }

    /** Updates the place of an existing message. */
    void move(long sequence, long place) {
        SequencePage page = pages[search(sequence)];
        page.place(page.slot(sequence), place);
    }

    /** Removes an existing message. */
    void remove(long sequence) {
        int number = search(sequence);
        SequencePage page = pages[number];
        page.remove(page.slot(sequence));
        size--;
        if (number == end - 1) {
            return;
        }
        if (page.live() == 0) {
            drop(number);
        } else {
            page.tidy();
        }
    }

    void clear() {
        pages = new SequencePage[2];
        head = 0;
        end = 0;
        size = 0;
    }

    /** The first sequence at or after {@code from} with a message, 0 if there is none. */
    long next(long from) {
        for (int number = search(from); number < end; number++) {
            SequencePage page = pages[number];
            for (int i = page.firstSlot(from); i < page.slots(); i++) {
                if (page.subject(i) >= 0) {
                    return page.sequence(i);
                }
            }
        }
        return 0;
    }

    /** The last sequence at or before {@code upTo} with a message, 0 if there is none. */
    long previous(long upTo) {
        for (int number = lastAtOrBefore(upTo); number >= head; number--) {
            SequencePage page = pages[number];
            for (int i = page.lastSlot(upTo); i >= 0; i--) {
                if (page.subject(i) >= 0) {
                    return page.sequence(i);
                }
            }
        }
        return 0;
    }

    /** The first sequence from {@code from} to {@code upTo} (inclusive) whose subject matches, 0 if there is none. */
    long nextMatching(MatchedSubjects matched, long from, long upTo) {
        for (int number = search(from); number < end && pages[number].base <= upTo; number++) {
            SequencePage page = pages[number];
            int last = page.lastSlot(upTo);
            for (int i = page.firstSlot(from); i <= last; i++) {
                int subject = page.subject(i);
                if (subject >= 0 && matched.matches(subject)) {
                    return page.sequence(i);
                }
            }
        }
        return 0;
    }

    /** The last sequence from {@code from} to {@code upTo} (inclusive) whose subject matches, 0 if there is none. */
    long previousMatching(MatchedSubjects matched, long from, long upTo) {
        for (int number = lastAtOrBefore(upTo);
                number >= head && pages[number].base + SequencePage.SIZE > from;
                number--) {
            SequencePage page = pages[number];
            int first = page.firstSlot(from);
            for (int i = page.lastSlot(upTo); i >= first; i--) {
                int subject = page.subject(i);
                if (subject >= 0 && matched.matches(subject)) {
                    return page.sequence(i);
                }
            }
        }
        return 0;
    }

    /** How many messages from {@code from} to {@code upTo} (inclusive) match. */
    long countMatching(MatchedSubjects matched, long from, long upTo) {
        long count = 0;
        for (int number = search(from); number < end && pages[number].base <= upTo; number++) {
            SequencePage page = pages[number];
            int last = page.lastSlot(upTo);
            for (int i = page.firstSlot(from); i <= last; i++) {
                int subject = page.subject(i);
                if (subject >= 0 && matched.matches(subject)) {
                    count++;
                }
            }
        }
        return count;
    }

    /** How many messages there are at or after {@code from}. */
    long count(long from) {
        long count = 0;
        for (int number = search(from); number < end; number++) {
            SequencePage page = pages[number];
            count += from > page.base ? page.live(page.firstSlot(from)) : page.live();
        }
        return count;
    }

    /**
     * Visits the ranges without a message between two sequences (inclusive), a few pages at a time.
     *
     * @param work about how many ranges, at least 1
     * @return where to continue, 0 at the end
     */
    long gaps(long first, long last, int work, RangeVisitor visitor) {
        long expected = first;
        int start = search(first);
        // The first page may have no message after the start.
        int stop = (int) Math.min(end, start + 2L + work / SequencePage.SIZE);
        for (int number = start; number < stop; number++) {
            SequencePage page = pages[number];
            if (page.live() == SequencePage.SIZE && expected == page.base) {
                expected += SequencePage.SIZE;
                continue;
            }
            for (int i = page.firstSlot(first); i < page.slots(); i++) {
                if (page.subject(i) >= 0) {
                    long sequence = page.sequence(i);
                    if (sequence > expected) {
                        visitor.range(expected, sequence - 1);
                    }
                    expected = sequence + 1;
                }
            }
        }
        if (stop < end) {
            return expected;
        }
        if (expected <= last) {
            visitor.range(expected, last);
        }
        return 0;
    }

    private @Nullable SequencePage page(long sequence) {
        int number = search(sequence);
        return number < end && pages[number].base == base(sequence) ? pages[number] : null;
    }

    private int lastAtOrBefore(long sequence) {
        int number = search(sequence);
        return number < end && pages[number].base == base(sequence) ? number : number - 1;
    }

    /** The number of the first page that holds {@code sequence} or a later one. Pages are consecutive if there is no gap. */
    private int search(long sequence) {
        long base = base(sequence);
        if (head == end || base <= pages[head].base) {
            return head;
        }
        if (base > pages[end - 1].base) {
            return end;
        }
        int high = (int) Math.min(head + (base - pages[head].base >> SequencePage.BITS), end - 1);
        if (pages[high].base == base) {
            return high;
        }
        int low = (int) Math.max(end - 1 - (pages[end - 1].base - base >> SequencePage.BITS), head);
        while (low < high) {
            int middle = low + high >>> 1;
            if (pages[middle].base < base) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private SequencePage newPage(long sequence) {
        if (end > head && pages[end - 1].live() == 0) {
            drop(end - 1);
        } else if (end > head) {
            pages[end - 1].tidy();
        }
        if (end == pages.length) {
            ensureCapacity();
        }
        boolean lone = head == end && sequence - base(sequence) < SequencePage.SIZE / 2;
        SequencePage page = new SequencePage(base(sequence), lone ? FIRST_CAPACITY : SequencePage.SIZE);
        pages[end++] = page;
        return page;
    }

    private void ensureCapacity() {
        int count = end - head;
        SequencePage[] target = head > pages.length >> 1 ? pages : new SequencePage[Math.max(2, pages.length * 2)];
        System.arraycopy(pages, head, target, 0, count);
        clear(target, count, target == pages ? end : count);
        pages = target;
        head = 0;
        end = count;
    }

    private void drop(int number) {
        if (number == head) {
            clear(pages, head, head + 1);
            head++;
        } else {
            System.arraycopy(pages, number + 1, pages, number, end - number - 1);
            end--;
            clear(pages, end, end + 1);
        }
    }

    @SuppressWarnings("NullAway") // entries before the head and from the end on are never read
    private static void clear(SequencePage[] pages, int from, int to) {
        Arrays.fill(pages, from, to, null);
    }

    private static long base(long sequence) {
        return sequence & -SequencePage.SIZE;
    }
}
