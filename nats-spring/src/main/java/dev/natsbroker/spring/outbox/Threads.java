package dev.natsbroker.spring.outbox;

/** Starts the outbox's threads. */
final class Threads {

    private Threads() {}

    /** The thread inherits no thread-local value, by which a routing DataSource would give it the database of its creator's tenant. */
    static Thread start(String name, Runnable work) {
        Thread thread = new Thread(null, work, name, 0, false);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
