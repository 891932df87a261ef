package dev.natsbroker.broker.message;

import org.jspecify.annotations.Nullable;

/**
 * The source of messages, as far as routing is concerned. Created once for each connection; owned by its thread.
 *
 * <p>A message from another server names the queue groups to deliver to: the publisher's server has already chosen a member of each group,
 * wherever it is connected.
 */
public final class MessageSource {
    /** This server itself. */
    public static final MessageSource SYSTEM = new MessageSource(ConnectionKind.SYSTEM, null);

    /** This server, forwarding a request or response of another account; stream imports of third accounts do not receive it. */
    public static final MessageSource SERVICE_IMPORT = new MessageSource(ConnectionKind.SYSTEM, null);

    /** This server, passing a publish to its partition. */
    public static final MessageSource PARTITIONING = new MessageSource(ConnectionKind.SYSTEM, null);

    /** The same for a request whose reply subject {@linkplain #hidesReply hides} a gateway prefix. */
    public static final MessageSource PARTITIONING_BEHIND_GATEWAY = hidingReplies();

    /** The length of the {@link #hidesReply() hidden} gateway prefix of a reply subject: {@code _GR_.<cluster>.<server>.} */
    public static final int HIDDEN_REPLY_LENGTH = 19;

    private final ConnectionKind kind;
    private final @Nullable MessageSink skipped;
    private final @Nullable QueueNames queues;
    private final boolean isHub;
    private byte @Nullable [] origin;
    private boolean hidesReply;
    private int retryHops;
    private boolean isImportedElsewhere;
    private boolean wantsNoResponders = true;

    /** Saves {@link SuccessorMarks#of} an allocation. */
    @Nullable
    SuccessorMarks lastMarks;

    private MessageSource(
            ConnectionKind kind, @Nullable MessageSink skipped, @Nullable QueueNames queues, boolean isHub) {
        this.kind = kind;
        this.skipped = skipped;
        this.queues = queues;
        this.isHub = isHub;
        this.isImportedElsewhere = kind == ConnectionKind.ROUTE || kind == ConnectionKind.GATEWAY;
    }

    /**
     * Creates a source of the given kind.
     *
     * @param skipped a receiver that gets none of the messages: a client without echo; null if there is none
     */
    public MessageSource(ConnectionKind kind, @Nullable MessageSink skipped) {
        this(kind, skipped, null, false);
    }

    /**
     * A client's connection.
     *
     * @param skipped the client itself if it has no echo; otherwise null
     */
    public static MessageSource ofClient(@Nullable MessageSink skipped, boolean wantsNoResponders) {
        MessageSource source = new MessageSource(ConnectionKind.CLIENT, skipped);
        source.wantsNoResponders = wantsNoResponders;
        return source;
    }

    /**
     * Another server.
     *
     * @param link the link back to that server, which receives none of its messages; null if there is none
     * @param queues filled for each message with the queue groups to deliver to; null if this server chooses for all groups
     */
    public static MessageSource ofServer(ConnectionKind kind, @Nullable MessageSink link, @Nullable QueueNames queues) {
        return new MessageSource(kind, link, queues, false);
    }

    private static MessageSource hidingReplies() {
        MessageSource source = new MessageSource(ConnectionKind.SYSTEM, null);
        source.hidesReply = true;
        return source;
    }

    /** The hub of this leaf node. */
    public static MessageSource ofHub(MessageSink link, @Nullable QueueNames queues) {
        return new MessageSource(ConnectionKind.LEAF, link, queues, true);
    }

    /** The kind of the publishing connection. */
    public ConnectionKind kind() {
        return kind;
    }

    /** False for a client that has not asked for the "no responders" status, and would take it for an empty response. */
    public boolean wantsNoResponders() {
        return wantsNoResponders;
    }

    /** Whether the source is the hub of this server. */
    public boolean isHub() {
        return isHub;
    }

    /** The cluster of the leaf node from which the current message originates, possibly through other servers; null for none. */
    public byte @Nullable [] origin() {
        return origin;
    }

    /** Sets the cluster of the leaf node that the next message comes from; not to be modified. */
    public void origin(byte @Nullable [] cluster) {
        this.origin = cluster;
    }

    /** Whether the reply subject of the current message has a gateway prefix that only servers see. */
    public boolean hidesReply() {
        return hidesReply;
    }

    /** Sets whether the reply subject of the next message has a gateway prefix that only servers see. */
    public void hidesReply(boolean hidden) {
        this.hidesReply = hidden;
    }

    /** Whether the current message is only for queue groups, because plain subscriptions receive it by another path. */
    public boolean isForGroupsOnly() {
        return retryHops > 0;
    }

    /** The hops that the current message has made as a {@linkplain QueueRetry retry}. */
    public int retryHops() {
        return retryHops;
    }

    /** Sets the hops that the next message has made as a {@linkplain QueueRetry retry}. */
    public void retryHops(int hops) {
        this.retryHops = hops;
    }

    /** Whether another server takes the current message through the service imports: behind routes and gateways, the publisher's. */
    public boolean isImportedElsewhere() {
        return isImportedElsewhere;
    }

    /** Sets whether another server takes the next message through the service imports. */
    public void importedElsewhere(boolean elsewhere) {
        this.isImportedElsewhere = elsewhere;
    }

    /** The receiver that gets none of its messages, or null. */
    public @Nullable MessageSink skipped() {
        return skipped;
    }

    /** The only queue groups to deliver to, or null if this server chooses for all groups. */
    public @Nullable QueueNames queues() {
        return queues;
    }

    /** Whether the message is for this queue group; a remote server names the groups of its message. */
    public boolean isFor(byte[] queue) {
        QueueNames wanted = queues();
        return wanted == null || wanted.contains(queue);
    }
}
