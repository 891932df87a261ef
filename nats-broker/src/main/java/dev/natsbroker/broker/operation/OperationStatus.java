package dev.natsbroker.broker.operation;

/**
 * An operation that is in progress, as {@code /jsz} shows it.
 *
 * @param kind its name for the operator
 * @param account the name of its stream's account; empty if it is not about one stream
 * @param stream the name of that stream
 * @param state the name of its state
 * @param age the nanoseconds since it was requested
 * @param stateAge the nanoseconds since it has entered the state
 * @param waitsFor what it waits for there
 * @param lastError the latest failure that it has met; empty if there was none, or if it has made progress since
 */
public record OperationStatus(
        String kind,
        String account,
        String stream,
        String state,
        long age,
        long stateAge,
        String waitsFor,
        String lastError) {}
