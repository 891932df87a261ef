package dev.natsbroker.broker.jetstream.info;

/**
 * The API requests that a server has not responded to yet.
 *
 * @param waitingRequests queued requests, except for info requests
 * @param waitingInfos queued info requests
 * @param running requests in progress
 */
public record ApiBacklog(int waitingRequests, int waitingInfos, int running) {
    /** The number of all queued requests. */
    public int waiting() {
        return waitingRequests + waitingInfos;
    }
}
