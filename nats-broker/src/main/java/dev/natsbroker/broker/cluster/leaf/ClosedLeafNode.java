package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.protocol.CloseReason;
import java.time.Instant;

/** A closed leaf node connection, retained for monitoring. */
public record ClosedLeafNode(LeafFigures figures, CloseReason reason, Instant stop) {}
