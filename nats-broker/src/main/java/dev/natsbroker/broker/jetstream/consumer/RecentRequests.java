package dev.natsbroker.broker.jetstream.consumer;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** A consumer's last pull requests. A client that is busy with its batch has no request waiting. Owned by the lane. */
final class RecentRequests {

    private static final int SIZE = 32;

    /** Longer texts would multiply the heap of a consumer. */
    private static final int LENGTH_MAX = 192;

    private static final PullRequest[] NONE = {};

    private PullRequest[] requests = NONE;
    private int next;

    void add(PullRequest request) {
        if (request.reply.length + request.pin.length() + request.asked.group.length() > LENGTH_MAX) {
            return;
        }
        if (requests == NONE) { // a push consumer never needs them
            requests = new PullRequest[SIZE];
        }
        requests[next] = request;
        next = (next + 1) % SIZE;
    }

    /** The newest comes first. */
    List<PullRequest> all() {
        return IntStream.rangeClosed(1, requests.length)
                .mapToObj(age -> requests[Math.floorMod(next - age, SIZE)])
                .filter(Objects::nonNull)
                .toList();
    }
}
