package dev.natsbroker.broker.jetstream.peer;

/**
 * What some streams of an account hold, each counted once.
 *
 * @param account the account
 * @param replicas how many replicas these streams have
 * @param memoryBytes the size of the memory streams
 * @param fileBytes the size of the file streams
 * @param consumers the number of their consumers
 */
public record Usage(String account, int replicas, long memoryBytes, long fileBytes, int consumers) {

    /** With further streams of the same kind. */
    public Usage plus(Usage other) {
        return new Usage(
                account,
                replicas,
                memoryBytes + other.memoryBytes,
                fileBytes + other.fileBytes,
                consumers + other.consumers);
    }
}
