package dev.natsbroker.broker.link;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.LinkBacklog;
import dev.natsbroker.broker.message.PausableSender;

/**
 * Decides who waits for a link to another server. A burst should close no link, and a slow link should delay nobody. Where these conflict,
 * senders wait for a route, a gateway or an uplink. No connection waits for a leaf node, because any device could then set the pace of its hub:
 * {@link OutboundMemory} closes it instead. The readers of a stream wait for every link, since each delays only its own delivery. They also wait
 * for a client, and much earlier: their messages are stored, so a backlog would only use memory and ack wait.
 *
 * <p>Called on the sender's thread.
 */
final class WaitRule {
    /** Enough to keep a socket busy, and too little to stall the client's publishers. */
    private static final long READER_PENDING = Backlog.SOFT_PENDING / 2;

    private WaitRule() {}

    /** See {@link OutboundLink#roomForReader}. One reader gets at most half of the limit at a time, so that others find room after it. */
    static long roomForReader(Backlog client, long stagedBytes) {
        long limit = limitForReaders(client);
        return client.hasEnded() ? limit / 2 : Math.min(limit / 2, limit - unsent(client) - stagedBytes);
    }

    /** Whether the client has caught up far enough for its waiting readers to go on. */
    static boolean resumesReaders(Backlog client) {
        return client.hasEnded() || unsent(client) <= limitForReaders(client) / 4;
    }

    /** Each thread can exceed it by one message, and none sees what the others have staged. */
    private static long limitForReaders(Backlog client) {
        return Math.clamp(client.maxPending() / 4, 2, READER_PENDING);
    }

    /** The pending bytes of a socket that is not blocked leave without a further flush, so nothing would end a wait for them. */
    private static long unsent(Backlog client) {
        long pending = client.pendingBytes();
        long all = client.inTransitBytes() + (pending > 0 && client.isBlocked() ? pending : 0);
        // Readers never bring a client near max_pending.
        return Math.max(
                0, all - Math.min(client.bytesOfOthers(), client.maxPending() / 4 * 3 - limitForReaders(client)));
    }

    /** Makes the sender of {@code batch} stall or wait if it has to. Returns false if its message is to be dropped instead. */
    static boolean admits(Backlog target, long stagedBytes, DeliveryBatch batch) {
        PausableSender sender = batch.sender();
        if (sender instanceof Inbound connection) {
            return admitsFrom(connection, target, stagedBytes, batch);
        }
        if (sender != null && isFull(target, stagedBytes)) {
            pause(sender, target);
        }
        stall(target, stagedBytes, batch);
        return true;
    }

    private static boolean admitsFrom(Inbound connection, Backlog target, long stagedBytes, DeliveryBatch batch) {
        Backlog source = connection.backlog();
        if (isOfCluster(source) && !isOfCluster(target)) {
            return true; // even a stall would delay the clients of all accounts of the other server
        }
        if (!connection.acceptsStalls()) {
            return target.role() == LinkRole.LEAF_NODE || !isFull(target, stagedBytes);
        }
        if (mayWait(source, target) && waits(source, target)) {
            pause(connection, target);
        }
        stall(target, stagedBytes, batch);
        return true;
    }

    private static boolean isOfCluster(Backlog link) {
        return link.role() == LinkRole.ROUTE || link.role() == LinkRole.GATEWAY;
    }

    /** A server waits only for messages that pass through. Responses go back the way they came, where two servers could wait for each other. */
    private static boolean mayWait(Backlog source, Backlog target) {
        return target.role() != LinkRole.LEAF_NODE
                && switch (source.role()) {
                    case CLIENT -> true;
                    case ROUTE -> false;
                    case GATEWAY -> target.role() == LinkRole.ROUTE;
                    case UPLINK, LEAF_NODE -> !source.equals(target);
                };
    }

    /** Whether a connection that may wait has to. The pause of a server delays all its clients, so it is only for a link that would exhaust the memory. */
    static boolean waits(Backlog source, LinkBacklog target) {
        return source.leadsToServer() ? target.isOverfull() : target.isFull();
    }

    /** See {@link LinkBacklog#isFull}. */
    static boolean isFull(Backlog target, long stagedBytes) {
        long unqueued = target.inTransitBytes() + stagedBytes;
        boolean isBehind = target.isBlocked() || unqueued >= Backlog.SOFT_PENDING;
        return isBehind && unqueued > room(target) && !target.hasEnded();
    }

    /** The readers of streams leave half of the leaf nodes' memory to the senders that do not wait. */
    private static long room(Backlog target) {
        OutboundMemory memory = target.memory();
        return target.role() == LinkRole.LEAF_NODE
                ? memory.roomForLeafNodes() - memory.serversMax() / 2
                : memory.roomForServers();
    }

    /** See {@link LinkBacklog#isOverfull}. */
    static boolean isOverfull(Backlog target) {
        return isFull(target, 0)
                && target.heldBytes()
                        > Math.min(target.maxPending(), target.memory().serversMax() / 2);
    }

    private static void pause(PausableSender sender, Backlog target) {
        sender.waitFor(target);
        if (target.role() != LinkRole.LEAF_NODE) {
            target.pause().note();
        }
    }

    /** Of a leaf node's bytes, only those count that wait for this server's own event loop. */
    private static void stall(Backlog target, long stagedBytes, DeliveryBatch batch) {
        long queued = target.role() == LinkRole.LEAF_NODE ? 0 : target.pendingBytes();
        long expected = queued + target.inTransitBytes() + stagedBytes;
        long maxPending = target.maxPending();
        if (expected >= Backlog.SOFT_PENDING || expected > maxPending) {
            batch.askToStall(expected > maxPending / 4 * 3 ? OutboundLink.LONG_STALL_NANOS : Backlog.SOFT_STALL_NANOS);
        }
    }
}
