package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignCatalog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one member of a stopped nats-server cluster has stored.
 *
 * @param peers the short hashes of the names of that cluster's members
 * @param catalog null if it is unreadable, or the server was no member
 */
public record MemberReport(List<String> peers, @Nullable ForeignCatalog catalog, List<Copy> copies) {
    /** The report of a server without files of nats-server. */
    public static final MemberReport EMPTY = new MemberReport(List.of(), null, List.of());

    /** A replica of a stream, with the consumers that this member has. */
    public record Copy(AssignedStream stream, long lastSequence, long messages, boolean isDamaged) {}
}
