package dev.natsbroker.broker.jetstream.consumer;

import org.jspecify.annotations.Nullable;

/** Waiting pull requests in the order in which they are served. Owned by the lane. */
final class RequestRing {
    private static final long REQUEST_BYTES = 232;

    private final ConsumerHeap heap;
    private @Nullable PullRequest head;
    private @Nullable PullRequest tail;
    private int size;
    private int oneShots;
    private int askingForPacks;
    private long bytes;

    RequestRing(ConsumerHeap heap) {
        this.heap = heap;
    }

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** The number of requests with {@code no_wait}. */
    int oneShots() {
        return oneShots;
    }

    boolean allAskForPacks() {
        return askingForPacks == size;
    }

    @Nullable
    PullRequest head() {
        return head;
    }

    void addLast(PullRequest request) {
        insertBehind(tail, request);
    }

    /** Inserts a request after all with the same or a higher priority (a lower number). */
    void addByPriority(PullRequest request) {
        PullRequest before = tail;
        while (before != null && before.priority() > request.priority()) {
            before = before.previous;
        }
        insertBehind(before, request);
    }

    /** Moves a request after all others, or after the others of its priority. */
    void requeue(PullRequest request, boolean byPriority) {
        if (size > 1) {
            unlink(request);
            if (byPriority) {
                addByPriority(request);
            } else {
                addLast(request);
            }
        }
    }

    void remove(PullRequest request) {
        unlink(request);
        heap.countRequests(bytes);
    }

    private void unlink(PullRequest request) {
        PullRequest before = request.previous;
        PullRequest successor = request.next;
        if (before == null) {
            head = successor;
        } else {
            before.next = successor;
        }
        if (successor == null) {
            tail = before;
        } else {
            successor.previous = before;
        }
        request.next = null;
        request.previous = null;
        size--;
        bytes -= bytesOf(request);
        oneShots -= request.asked.noWait ? 1 : 0;
        askingForPacks -= request.asked.packBytes > 0 ? 1 : 0;
    }

    private void insertBehind(@Nullable PullRequest before, PullRequest request) {
        PullRequest successor = before == null ? head : before.next;
        request.previous = before;
        request.next = successor;
        if (before == null) {
            head = request;
        } else {
            before.next = request;
        }
        if (successor == null) {
            tail = request;
        } else {
            successor.previous = request;
        }
        size++;
        bytes += bytesOf(request);
        heap.countRequests(bytes);
        oneShots += request.asked.noWait ? 1 : 0;
        askingForPacks += request.asked.packBytes > 0 ? 1 : 0;
    }

    private static long bytesOf(PullRequest request) {
        return REQUEST_BYTES + request.reply.length + request.asked.id.length() + request.asked.group.length();
    }
}
