package dev.natsbroker.broker.jetstream.peer;

/** How far a server is in taking over the store of a nats-server cluster. */
public enum TakeoverPhase {
    /** It has nothing to take over, or the takeover is complete. */
    NONE,
    /** It reads its copies, and waits for the reports of the other members. */
    COMPARING,
    /** It converts the streams of which it has the newest copy, and the cluster adopts them. */
    CONVERTING,
    /** It waits for the streams of the other members. */
    WAITING
}
