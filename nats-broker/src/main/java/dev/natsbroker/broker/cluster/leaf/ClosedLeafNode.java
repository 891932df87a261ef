package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.protocol.CloseReason;
import java.time.Instant;

/** A leaf node connection that has ended, as monitoring shows it. */
public record ClosedLeafNode(LeafFigures figures, CloseReason reason, Instant stop) {}
