package dev.natsbroker.broker.jetstream.info;

/**
 * The requests to the API that a server has not answered yet.
 *
 * @param waitingRequests those that wait for their turn, but for infos
 * @param waitingInfos requests for infos that wait for their turn
 * @param running those that are worked on
 */
public record ApiBacklog(int waitingRequests, int waitingInfos, int running) {
    /** Those that wait. */
    public int waiting() {
        return waitingRequests + waitingInfos;
    }
}
