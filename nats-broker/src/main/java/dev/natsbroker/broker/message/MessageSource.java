package dev.natsbroker.broker.message;

import org.jspecify.annotations.Nullable;

/**
 * Who publishes, as far as the routing has to know. Made once for each connection; owned by its thread.
 *
 * <p>What comes from another server names the queue groups to serve: the server that the publisher is connected to has chosen a
 * member of each group, wherever it is.
 */
public final class MessageSource {
    /** This server itself. */
    public static final MessageSource SYSTEM = new MessageSource(ConnectionKind.SYSTEM, null);

    /** The same for a request or response of another account: third accounts that import streams do not get it. */
    public static final MessageSource SERVICE_IMPORT = new MessageSource(ConnectionKind.SYSTEM, null);

    /** How many bytes stand before a reply subject that {@link #hidesReply() hides} names: {@code _GR_.<cluster>.<server>.} */
    public static final int HIDDEN_REPLY_LENGTH = 19;

    private final ConnectionKind kind;
    private final @Nullable MessageSink skipped;
    private final @Nullable QueueNames queues;
    private final boolean isHub;
    private byte @Nullable [] origin;
    private boolean hidesReply;
    private boolean isForGroupsOnly;

    private MessageSource(
            ConnectionKind kind, @Nullable MessageSink skipped, @Nullable QueueNames queues, boolean isHub) {
        this.kind = kind;
        this.skipped = skipped;
        this.queues = queues;
        this.isHub = isHub;
    }

    /** @param skipped a receiver that gets none of the messages: a client without echo; null if there is none */
    public MessageSource(ConnectionKind kind, @Nullable MessageSink skipped) {
        this(kind, skipped, null, false);
    }

    /**
     * Another server.
     *
     * @param link the way back to it, which gets none of its messages; null if there is none
     * @param queues filled for each message with the queue groups to serve; null if this server chooses for all groups
     */
    public static MessageSource ofServer(ConnectionKind kind, @Nullable MessageSink link, @Nullable QueueNames queues) {
        return new MessageSource(kind, link, queues, false);
    }

    /** The same for a server that this one extends as a leaf node. */
    public static MessageSource ofHub(MessageSink link, @Nullable QueueNames queues) {
        return new MessageSource(ConnectionKind.LEAF, link, queues, true);
    }

    /** What kind of connection publishes. */
    public ConnectionKind kind() {
        return kind;
    }

    /** Whether this server is a leaf node of the one that publishes. */
    public boolean isHub() {
        return isHub;
    }

    /** The cluster of the leaf node that the present message comes from, on its way over other servers perhaps; null for none. */
    public byte @Nullable [] origin() {
        return origin;
    }

    /** Sets the cluster of the leaf node that the next message comes from; not to be modified. */
    public void origin(byte @Nullable [] cluster) {
        this.origin = cluster;
    }

    /** Whether the reply subject of the present message begins with names that only servers see. */
    public boolean hidesReply() {
        return hidesReply;
    }

    /** Sets whether the reply subject of the next message begins with names that only servers see. */
    public void hidesReply(boolean hidden) {
        this.hidesReply = hidden;
    }

    /** Whether plain subscriptions get the present message by another way. */
    public boolean isForGroupsOnly() {
        return isForGroupsOnly;
    }

    /** Sets whether plain subscriptions get the next message by another way. */
    public void forGroupsOnly(boolean only) {
        this.isForGroupsOnly = only;
    }

    /** The receiver that gets none of its messages, or null. */
    public @Nullable MessageSink skipped() {
        return skipped;
    }

    /** The only queue groups to serve, or null if this server chooses for all groups. */
    public @Nullable QueueNames queues() {
        return queues;
    }

    /** Whether the queue group is to be served: another server names the groups that its message is for. */
    public boolean isFor(byte[] queue) {
        QueueNames wanted = queues();
        return wanted == null || wanted.contains(queue);
    }
}
