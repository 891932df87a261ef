package dev.natsbroker.spring.outbox;

/** Where the calling thread is in its transaction, as far as that decides how a row is written. */
enum Phase {
    /** There is no transaction. */
    NONE,
    /** A transaction of the outbox's DataSource is open. */
    OPEN,
    /** The innermost transaction is not one of the outbox's DataSource. */
    FOREIGN,
    /** It has committed or rolled back, and still has its connection: Spring is calling synchronizations and event listeners. */
    ENDED,
    /** One of those has called a transactional method. Spring lets it join the transaction that has ended, and never commits it. */
    REJOINED,
    /** A transaction of another resource has ended, and the thread has none of the outbox's DataSource. */
    FOREIGN_ENDED,
    /** A transaction has ended, but the thread's connection may have changes that must not be committed. */
    ENDED_WITH_BUSY_CONNECTION;

    /** Whether it is too late for an exception to roll the application's changes back. */
    boolean isAfterCompletion() {
        return this != NONE && this != OPEN && this != FOREIGN;
    }
}
