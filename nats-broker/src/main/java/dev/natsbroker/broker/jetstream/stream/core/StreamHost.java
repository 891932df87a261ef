package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Subscription;
import org.jspecify.annotations.Nullable;

/**
 * What a stream and its consumers need of their account and server. Used on the stream's lane, except where noted.
 */
public interface StreamHost {
    /** The account's name. */
    String account();

    /** The JetStream domain, or null. */
    @Nullable
    String domain();

    /** The server's name. */
    String serverName();

    /** The way from the stream's lane to the subscribers of the account. */
    Publisher publisher();

    /** The same to those of the system account; null if there is none. */
    default @Nullable Publisher systemPublisher() {
        return null;
    }

    /** The lane's message for whatever is published next; whoever fills it publishes it at once. */
    OutboundMessage outbound();

    /**
     * Subscribes within the account; {@code receiver} is called on the stream's lane.
     *
     * @param queue the queue group, or null
     */
    Subscription subscribe(String subject, @Nullable String queue, LaneReceiver receiver);

    /** The same for requests that the stream's next leader can answer as well: other servers stop sending them before a hand-over. */
    default Subscription serve(String subject, @Nullable String queue, LaneReceiver receiver) {
        return subscribe(subject, queue, receiver);
    }

    /** What to subscribe in place of a receiver that stores its messages: it gets them at the pace of the stream's share of its log. */
    default LaneReceiver withinShare(LaneReceiver receiver) {
        return receiver;
    }

    /** The stream will stop in a moment: it still gets the requests that are on their way, and has no {@linkplain #claimLease lease} any more. */
    default void withdraw() {}

    /** Ends a subscription; a message that is on its way may still arrive. */
    void unsubscribe(Subscription subscription);

    /**
     * Has {@code onChange} called on the stream's lane soon after somebody has begun or ended to listen to a subject without wildcards.
     *
     * @return ends that
     */
    Runnable watchInterest(byte[] subject, Runnable onChange);

    /**
     * Accounts for {@code bytes} more (or less) of stored messages, in memory or in files. Thread-safe.
     */
    void addUsage(boolean memory, long bytes);

    /**
     * Why the account or the server has no space for {@code bytes} more, as an error of the catalogue, or null if there is space.
     */
    @Nullable
    Refusal spaceFor(boolean memory, long bytes);

    /** The largest message that the server takes, in bytes. */
    default int maxPayload() {
        return 1 << 20;
    }

    /** How many bytes may wait for a client: the most that one direct get of many messages sends. */
    default long maxPending() {
        return 64L << 20;
    }

    /** Whether the stream has replicas: then even a memory stream waits for its log. */
    default boolean isReplicated() {
        return false;
    }

    /** Whether it is sure that no other server has taken over the stream. If not, {@code retry} runs when that may have changed. */
    default boolean claimLease(Runnable retry) {
        return true;
    }

    /** The servers that hold the stream; null without a cluster. */
    default @Nullable ClusterInfo cluster() {
        return null;
    }

    /** Reasons to refuse a message for lack of space. */
    enum Refusal {
        /** The account's limit is reached. */
        ACCOUNT(JetStreamError.ACCOUNT_RESOURCES_EXCEEDED),
        /** The account has lost the tier of the stream. */
        NO_TIER(JetStreamError.NO_LIMITS),
        /** The server's limit is reached. */
        SERVER(JetStreamError.INSUFFICIENT_RESOURCES);

        private final JetStreamError error;

        Refusal(JetStreamError error) {
            this.error = error;
        }

        /** What the publisher is told. */
        public JetStreamError error() {
            return error;
        }
    }
}
