package dev.natsbroker.broker.jetstream.consumer;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** The reply subjects of a consumer's last pull requests. A client that is busy with its batch has no request waiting. Owned by the lane. */
final class RecentInboxes {

    private static final int SIZE = 32;
    private static final byte[][] NONE = {};

    private byte[][] inboxes = NONE;
    private int next;

    void add(byte[] inbox) {
        if (inboxes == NONE) { // a push consumer never needs them
            inboxes = new byte[SIZE][];
        }
        inboxes[next] = inbox;
        next = (next + 1) % SIZE;
    }

    List<byte[]> all() {
        return Arrays.stream(inboxes).filter(Objects::nonNull).toList();
    }
}
