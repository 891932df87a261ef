package dev.natsbroker.spring.client.producer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The pending publishes by their ascending numbers. Owned by a {@link PublishQueue}.
 *
 * <p>Design note: they are kept in pages that are as short-lived as the publishes. In one long-lived table, each entry would cost a cache
 * miss and the garbage collector's barrier.
 */
final class PendingPublishes {
    private static final int PAGE_SIZE = 128;

    private final Map<Long, Page> pages = new LinkedHashMap<>();
    private Page newest = new Page(-1);
    private Page lastFound = newest;
    private int size;

    private static final class Page {
        final long index;
        final @Nullable PendingPublish[] slots = new PendingPublish[PAGE_SIZE];
        int used;

        Page(long index) {
            this.index = index;
        }
    }

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** The number must be above all earlier ones. */
    void add(long number, PendingPublish publish) {
        long index = number / PAGE_SIZE;
        if (index != newest.index) {
            Page previous = newest;
            newest = new Page(index);
            pages.put(index, newest);
            dropIfSpent(previous);
        }
        newest.slots[slotOf(number)] = publish;
        newest.used++;
        size++;
    }

    @Nullable
    PendingPublish get(long number) {
        Page page = pageOf(number);
        return page == null ? null : page.slots[slotOf(number)];
    }

    void remove(long number) {
        Page page = pageOf(number);
        if (page != null && page.slots[slotOf(number)] != null) {
            page.slots[slotOf(number)] = null;
            page.used--;
            size--;
            dropIfSpent(page);
        }
    }

    /** A copy, in the order of the numbers. */
    List<PendingPublish> toList() {
        List<PendingPublish> all = new ArrayList<>(size);
        for (Page page : pages.values()) {
            for (PendingPublish publish : page.slots) {
                if (publish != null) {
                    all.add(publish);
                }
            }
        }
        return all;
    }

    private @Nullable Page pageOf(long number) {
        long index = Math.floorDiv(number, PAGE_SIZE);
        if (index == lastFound.index) {
            return lastFound;
        }
        Page page = pages.get(index);
        if (page != null) {
            lastFound = page;
        }
        return page;
    }

    private void dropIfSpent(Page page) {
        if (page.used == 0 && page.index != newest.index) {
            pages.remove(page.index);
        }
    }

    private static int slotOf(long number) {
        return Math.floorMod(number, PAGE_SIZE);
    }
}
