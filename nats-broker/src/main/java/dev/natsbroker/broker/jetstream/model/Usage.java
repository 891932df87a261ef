package dev.natsbroker.broker.jetstream.model;

/**
 * What some streams of an account hold, each counted once.
 *
 * @param account the account
 * @param replicas how many replicas these streams have
 * @param memoryBytes the size of the memory streams
 * @param fileBytes the size of the file streams
 * @param consumers the number of consumers with so many replicas
 * @param requests how many of the account's requests the server has answered
 * @param errors how many of them with an error
 */
public record Usage(
        String account, int replicas, long memoryBytes, long fileBytes, int consumers, long requests, long errors) {
    /** Of streams alone. */
    public Usage(String account, int replicas, long memoryBytes, long fileBytes, int consumers) {
        this(account, replicas, memoryBytes, fileBytes, consumers, 0, 0);
    }

    /** Of requests alone. */
    public static Usage ofRequests(String account, long requests, long errors) {
        return new Usage(account, 1, 0, 0, 0, requests, errors);
    }

    /** With further streams of the same kind. */
    public Usage plus(Usage other) {
        return new Usage(
                account,
                replicas,
                memoryBytes + other.memoryBytes,
                fileBytes + other.fileBytes,
                consumers + other.consumers,
                requests + other.requests,
                errors + other.errors);
    }
}
