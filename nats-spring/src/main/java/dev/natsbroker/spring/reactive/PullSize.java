package dev.natsbroker.spring.reactive;

/** How many bytes a pull request may ask for. The sizes keep all consumers and listeners of a connection within its budget. */
enum PullSize {
    /** A small share, with which the request may wait for messages. */
    SHARE,
    /** More, for a request that waits for its turn, and then expires soon. */
    TURN,
    /** One message of any size, in a turn. */
    SINGLE;

    /**
     * The size of the next request.
     *
     * @param receivedBytes what the request of this size has brought
     * @param wasTooSmall whether it has ended at a message that did not fit
     */
    PullSize next(long receivedBytes, boolean wasTooSmall, long shareBytes) {
        if (wasTooSmall) {
            return this == SHARE || receivedBytes > 0 ? TURN : SINGLE;
        }
        return receivedBytes > shareBytes ? TURN : SHARE;
    }
}
