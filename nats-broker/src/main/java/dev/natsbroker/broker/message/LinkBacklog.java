package dev.natsbroker.broker.message;

/** The bytes that wait to be sent to another server, as their senders see them. Thread-safe. */
public interface LinkBacklog {
    /** Whether the server does not keep up, and the memory for such backlogs is used up. False once the connection closes. */
    boolean isFull();

    /** Whether it is full, and is itself a main cause of the lack of memory. */
    boolean isOverfull();
}
