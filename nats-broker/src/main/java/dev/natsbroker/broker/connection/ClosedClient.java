package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.protocol.CloseReason;
import java.time.Instant;

/**
 * A closed connection, retained for monitoring.
 *
 * @param client its snapshot at the time it closed
 */
public record ClosedClient(ClientSnapshot client, CloseReason reason, Instant stop) {}
