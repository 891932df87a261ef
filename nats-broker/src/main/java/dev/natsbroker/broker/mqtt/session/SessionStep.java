package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.operation.OperationState;
import java.util.Set;

/** The states of a {@link SessionLifecycle}, and in {@link #successors} all transitions. */
enum SessionStep implements OperationState<SessionStep> {
    /** The account's streams are created, if they are missing. */
    PREPARING,
    /** Another connection of this server has the session, and is told to close. */
    QUEUED,
    /** The record is read. */
    LOADING,
    /** Another server has the session, and is asked to release it. */
    REQUESTING,
    /** The consumers and the QoS 2 state of a nats-server are converted. */
    CONVERTING,
    /** The record says that the will is due or that the session ends, so that the next owner goes on after a crash. */
    SETTLING,
    PUBLISHING_WILL,
    /** The consumer of a session that ends is deleted, and it leaves its groups. */
    DELETING,
    /** The record names this server and the new connection's will. */
    CLAIMING,
    /** The client has the session. */
    CONNECTED,
    /** The connection has closed, and its last messages are stored. */
    DRAINING,
    /** The record names no server, or is deleted. */
    RELEASING,
    /** After a failure, a consumer is deleted that takes the space for the record, or that no record names. */
    CLEANING,
    /** The next connection may have the session. */
    RELEASED;

    /** Any state may fail. That ends in {@link #RELEASED}, unless a conflict makes a CONNECT begin again with {@link #LOADING}. */
    @Override
    public Set<SessionStep> successors() {
        return switch (this) {
            case PREPARING -> Set.of(QUEUED);
            case QUEUED, REQUESTING -> Set.of(LOADING);
            case LOADING -> Set.of(REQUESTING, CONVERTING, RELEASED);
            case CONVERTING, DRAINING -> Set.of(SETTLING);
            case SETTLING -> Set.of(PUBLISHING_WILL);
            case PUBLISHING_WILL -> Set.of(DELETING, CLAIMING, RELEASING);
            case DELETING -> Set.of(CLAIMING, RELEASING);
            case CLAIMING -> Set.of(CONNECTED, SETTLING);
            case CONNECTED -> Set.of(DRAINING);
            case RELEASING, CLEANING -> Set.of(RELEASED);
            case RELEASED -> Set.of();
        };
    }
}
