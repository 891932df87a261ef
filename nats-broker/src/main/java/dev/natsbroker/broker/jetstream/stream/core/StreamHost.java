package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.security.SecureRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The account and server, as seen by a stream and its consumers. Used on the stream's lane, except where noted. */
public interface StreamHost {
    /** The account's name. */
    String account();

    /** The JetStream domain, or null. */
    @Nullable
    String domain();

    /** The server's name. */
    String serverName();

    /** Publishes from the stream's lane to the subscribers of the account. */
    Publisher publisher();

    /** Unlike {@link #publisher}, it reaches the API: for the server's own requests, and for those that it passes on. */
    default Publisher requester() {
        return publisher();
    }

    /** Repeats {@code attempt} until it returns true, as long as a receiver of {@code subject} is expected soon; otherwise runs {@code giveUp}. */
    default void awaitReceiver(byte[] subject, long waitedNanos, BooleanSupplier attempt, Runnable giveUp) {
        giveUp.run();
    }

    /** Publishes to the subscribers of the system account; null if there is none. */
    default @Nullable Publisher systemPublisher() {
        return null;
    }

    /** The lane's reusable outbound message; a caller that fills it must publish it immediately. */
    OutboundMessage outbound();

    /**
     * Subscribes within the account; {@code receiver} is called on the stream's lane.
     *
     * @param queue the queue group, or null
     */
    Subscription subscribe(String subject, @Nullable String queue, LaneReceiver receiver);

    /** Subscribes to requests that the stream's next leader can serve too; other servers stop sending them before a leadership transfer. */
    default Subscription serve(String subject, @Nullable String queue, LaneReceiver receiver) {
        return subscribe(subject, queue, receiver);
    }

    /** Joins a queue group for the sake of the other servers, which learn of it. No message is received. */
    Subscription announce(String subject, String queue);

    /** Wraps a receiver that stores its messages, so that it is throttled to the stream's share of its log. */
    default LaneReceiver withinShare(LaneReceiver receiver) {
        return receiver;
    }

    /** Delivers the messages that wait for their turn {@linkplain #withinShare within the share} of a stream that has stopped. */
    default void flushShare() {}

    /** Announces that the stream is about to stop: it still receives in-flight requests, but no longer has a {@linkplain #claimLease lease}. */
    default void withdraw() {}

    /** Whether it has {@linkplain #withdraw announced} that. */
    default boolean isWithdrawn() {
        return false;
    }

    /** Whether a subscription to exactly this subject is known, as {@link #serve} makes it here or on another server. */
    default boolean isServed(byte[] subject) {
        return false;
    }

    /** Unsubscribes; an in-flight message may still arrive. */
    void unsubscribe(Subscription subscription);

    /**
     * Calls {@code onChange} on the stream's lane soon after the interest in a literal subject has changed.
     *
     * @return an action that stops watching
     */
    Runnable watchInterest(byte[] subject, Runnable onChange);

    /** Accounts for the stream's bytes, in memory or in files; {@code before} is what it has last reported. Thread-safe. */
    void changeUsage(boolean memory, long before, long after);

    /** Why the account or the server has no space for {@code bytes} more, as an API error, or null if there is space. */
    @Nullable
    Rejection spaceFor(boolean memory, long bytes);

    /** The lower of the account's and the server's limit for file streams; {@link Long#MAX_VALUE} without either. */
    default long fileBytesMax() {
        return Long.MAX_VALUE;
    }

    /** Called when a message is refused for the reason that {@link #spaceFor} has given. */
    default void refused(boolean memory, Rejection rejection) {}

    /** Whether the subject of {@code message} has a verified sender, whose header is stored with it. */
    default boolean verifiesSenderOf(Message message) {
        return false;
    }

    /** The server's maximum message size, in bytes. */
    default int maxPayload() {
        return 1 << 20;
    }

    /** The maximum pending bytes of a client, which also limits the response to a batched direct get. */
    default long maxPending() {
        return 64L << 20;
    }

    /** Whether the stream has replicas: then even a memory stream waits for its log. */
    default boolean isReplicated() {
        return false;
    }

    /** Whether it is certain that no other server has taken over the stream. If not, {@code retry} runs when that may have changed. */
    default boolean claimLease(Runnable retry) {
        return true;
    }

    /** The memory for the copies of messages that consumers keep; by default each caller has its own. */
    default KeptMemory keptMemory() {
        return new KeptMemory(heap());
    }

    /** The broker's budget; by default each caller has its own. */
    default HeapBudget heap() {
        return HeapBudget.ofProcess();
    }

    /** A random source that no client can predict. */
    default RandomGenerator secrets() {
        return new SecureRandom();
    }

    /** Whether the servers find the partitions of publishes. */
    default boolean routesToPartitions() {
        return false;
    }

    /** Whether a publish with these marks has been sent to the partitions of the account's stream with this name. Thread-safe. */
    default boolean isRoutedTo(byte[] whole, SuccessorMarks marks) {
        return false;
    }

    /** Whether the account has a stream with this name and with subjects, on whichever server. */
    default boolean hasStream(String name) {
        return false;
    }

    /** Like {@link #hasStream}, also for a stream without subjects. */
    default boolean isStreamName(String name) {
        return false;
    }

    /** Calls {@code onChange} on the stream's lane after {@link #isStreamName} has changed. Returns the action that stops watching. */
    default Runnable watchStreamName(String name, Runnable onChange) {
        return () -> {};
    }

    /** The servers that hold the stream; null without a cluster. */
    default @Nullable ClusterInfo cluster() {
        return null;
    }

    /** Reasons to reject a message for lack of space. */
    enum Rejection {
        /** The account's limit is reached. */
        ACCOUNT(JetStreamError.ACCOUNT_RESOURCES_EXCEEDED),
        /** The account has lost the tier of the stream. */
        NO_TIER(JetStreamError.NO_LIMITS),
        /** The stream's tables hold too much of a heap that is short. */
        HEAP(JetStreamError.INSUFFICIENT_RESOURCES),
        /** The server's limit is reached. */
        SERVER(JetStreamError.INSUFFICIENT_RESOURCES);

        private final JetStreamError error;

        Rejection(JetStreamError error) {
            this.error = error;
        }

        /** The error for the publisher. */
        public JetStreamError error() {
            return error;
        }
    }
}
