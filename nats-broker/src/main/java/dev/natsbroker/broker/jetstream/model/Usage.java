package dev.natsbroker.broker.jetstream.model;

/**
 * The resource usage of some streams of an account, each counted once.
 *
 * @param account the account
 * @param replicas how many replicas these streams have
 * @param memoryBytes the size of the memory streams
 * @param fileBytes the size of the file streams
 * @param consumers the number of consumers with that many replicas
 * @param requests how many of the account's requests the server has responded to
 * @param errors how many of them failed
 */
public record Usage(
        String account, int replicas, long memoryBytes, long fileBytes, int consumers, long requests, long errors) {
    /** Creates a usage of streams only. */
    public Usage(String account, int replicas, long memoryBytes, long fileBytes, int consumers) {
        this(account, replicas, memoryBytes, fileBytes, consumers, 0, 0);
    }

    /** Creates a usage of requests only. */
    public static Usage ofRequests(String account, long requests, long errors) {
        return new Usage(account, 1, 0, 0, 0, requests, errors);
    }

    /** Adds the usage of further streams of the same kind. */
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
