package dev.natsbroker.broker.jetstream.peer;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads consecutive pages of a stream from another server, with several in flight if that server is distant. Only a response says where its
 * page ends. So the later requests name ranges of sequences that are likely to fill a page, and what a response leaves of its range is
 * requested separately. Owned by the lane of its window.
 */
public final class ReadAhead {

    /**
     * The request for a page.
     *
     * @param from its first sequence
     * @param to the last sequence that it may cover
     * @param bytesMax the page ends after the message that reaches this size
     * @param reservedBytes the other server rejects the request if the page is larger; 0 if the page is needed now, whatever its size
     */
    public record Range(long from, long to, int bytesMax, int reservedBytes) {

        /** Whether a page may be sent in response to a request with these {@code reservedBytes}. */
        public static boolean fits(byte[] page, int reservedBytes) {
            return reservedBytes == 0 || page.length <= reservedBytes;
        }
    }

    /** The other server. */
    public interface Source {

        /** Requests a page; completes on the owner. */
        CompletableFuture<byte[]> ask(Range range);

        /** The last sequence that a page covers. */
        long endOf(byte[] page);

        /** The last sequence that is known to be needed, once this page has arrived. */
        long lastAfter(byte[] page);
    }

    /** A page that lies this many windows ahead was requested for much smaller messages, and would take the place of nearer ones. */
    private static final int WINDOWS_KEPT = 64;

    private static final double RECENT_WEIGHT = 0.9;

    private static final class Page {
        final CompletableFuture<byte[]> content = new CompletableFuture<>();
        long to;
        int expectedBytes;
        int reservedBytes;
    }

    private final Source source;
    private final PageWindow window;
    private final ReadAheadMemory memory;

    /** Requested and not taken yet, by their first sequences. */
    private final NavigableMap<Long, Page> pages = new TreeMap<>();

    private long next;
    private long last;
    private double recentSequences;
    private double recentBytes;
    private double sequencesPerByte;
    private boolean wasCutShort;
    private int largestLength;
    private boolean asksAhead = true;

    /** Reads from the sequence {@code from}. The instance has to be {@linkplain #close closed}. */
    public ReadAhead(Source source, PageWindow window, ReadAheadMemory memory, long from) {
        this.source = source;
        this.window = window;
        this.memory = memory;
        this.next = from;
    }

    /** The next page. Must not be called again before that has arrived. */
    public CompletableFuture<byte[]> next() {
        Page requested = pages.get(next);
        CompletableFuture<byte[]> content =
                requested == null ? askNow() : requested.content.exceptionallyCompose(failure -> askNow());
        askAhead();
        return content.thenApply(page -> {
            drop(pages.remove(next));
            next = source.endOf(page) + 1;
            askAhead();
            return page;
        });
    }

    /** Whether the next page has been requested. */
    public boolean isNextRequested() {
        return pages.containsKey(next);
    }

    /** Whether the next page has arrived. */
    public boolean isNextReady() {
        Page page = pages.get(next);
        return page != null && page.content.isDone() && !page.content.isCompletedExceptionally();
    }

    /** From now on, requests a page only when {@link #next} needs it. */
    public void stopAskingAhead() {
        asksAhead = false;
    }

    /** Drops the pages that were not taken. */
    public void close() {
        asksAhead = false;
        dropAll(pages);
    }

    private CompletableFuture<byte[]> askNow() {
        pages.values().removeIf(page -> page.content.isCompletedExceptionally());
        if (!pages.isEmpty() || readsAhead() && memory.hasRoomFor(reservedBytes())) {
            return ask(next, 0);
        }
        int bytes = window.pageBytes();
        return send(new Range(next, Long.MAX_VALUE, bytes, 0), bytes);
    }

    private boolean readsAhead() {
        return asksAhead && window.isDistant() && sequencesPerByte > 0;
    }

    private void askAhead() {
        if (!readsAhead()) {
            return;
        }
        double horizon = next + WINDOWS_KEPT * Math.max(1, sequencesPerByte * window.bytes());
        dropAll(pages.tailMap((long) horizon, false));
        for (long from = firstUnrequested(); from <= Math.min(last, horizon); from = firstUnrequested()) {
            int expected = expectedBytes();
            long held = pages.values().stream()
                    .mapToLong(page -> page.expectedBytes)
                    .sum();
            // What a response has left of its range comes before the pages that fill the window, and must not wait for
            // them.
            long heldMax = (pages.higherKey(from) == null ? 1L : 2L) * window.bytes();
            int reserved = reservedBytes();
            if (held + expected > heldMax || !window.hasRoomFor(expected) || !memory.tryReserve(reserved)) {
                return;
            }
            ask(from, reserved);
        }
    }

    private long firstUnrequested() {
        long from = next;
        for (Page page = pages.get(from); page != null && from <= last; page = pages.get(from)) {
            from = Math.min(page.to, last) + 1;
        }
        return from;
    }

    /** More than a part of the window if one message is larger. */
    private int expectedBytes() {
        return (int) Math.max(window.partBytes(), 1 / sequencesPerByte);
    }

    /** A page can exceed its limit by one message. */
    private int reservedBytes() {
        return 2 * window.partBytes() + Math.max(expectedBytes(), largestLength);
    }

    private CompletableFuture<byte[]> ask(long from, int reservedBytes) {
        long count = Math.max(1, (long) (sequencesPerByte * window.partBytes()));
        Long following = pages.higherKey(from);
        long to = following == null ? Long.MAX_VALUE : following - 1;
        // The last range stays open, or a copy would never reach the end of a stream that grows.
        if (count <= Math.min(to, last) - from) {
            to = from + count - 1;
        }
        // The margin spares a second request when the messages are somewhat larger than expected.
        Range range = new Range(from, to, 2 * window.partBytes(), reservedBytes);
        return send(range, expectedBytes());
    }

    private CompletableFuture<byte[]> send(Range range, int expectedBytes) {
        Page page = new Page();
        page.to = range.to;
        page.expectedBytes = expectedBytes;
        page.reservedBytes = range.reservedBytes;
        pages.put(range.from, page);
        window.track(expectedBytes, () -> source.ask(range))
                .thenApply(content -> arrived(range, page, content))
                .whenComplete((content, failure) -> {
                    if (failure == null) {
                        page.content.complete(content);
                        askAhead();
                    } else {
                        release(page, 0);
                        page.content.completeExceptionally(failure);
                    }
                });
        return page.content;
    }

    private byte[] arrived(Range range, Page page, byte[] content) {
        long end = source.endOf(content);
        last = Math.max(last, source.lastAfter(content));
        page.to = Math.max(range.from, end);
        release(page, content.length);
        largestLength = Math.max(largestLength, content.length);
        measure(page.to - range.from + 1.0, content.length, end < range.to);
        return content;
    }

    /** One large message must not decide the size of all ranges. Two pages in a row that are cut short show that the sizes have changed. */
    private void measure(double sequences, int bytes, boolean isCutShort) {
        double kept = isCutShort && wasCutShort ? 0 : RECENT_WEIGHT;
        wasCutShort = isCutShort;
        recentSequences = recentSequences * kept + sequences;
        recentBytes = recentBytes * kept + bytes;
        sequencesPerByte = recentSequences / recentBytes;
    }

    private void dropAll(Map<Long, Page> some) {
        List<Page> dropped = List.copyOf(some.values());
        some.clear();
        dropped.forEach(this::drop);
    }

    /** A page counts until it has arrived, even if nobody waits for it. */
    private void drop(@Nullable Page page) {
        if (page != null) {
            page.content.thenRun(() -> release(page, 0));
        }
    }

    private void release(Page page, int keptBytes) {
        int released = Math.max(0, page.reservedBytes - keptBytes);
        page.reservedBytes -= released;
        memory.release(released);
    }
}
