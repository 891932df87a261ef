package dev.natsbroker.spring.listener.jetstream.decide;

/** How far the listener's stop has come. */
public enum Stop {
    NOT_BEGUN,
    /** It receives no more messages, and waits for the running calls. */
    WAITING,
    /** Its time is up, and it has interrupted them. */
    INTERRUPTING
}
