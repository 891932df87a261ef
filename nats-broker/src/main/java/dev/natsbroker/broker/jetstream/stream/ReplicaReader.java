package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.CommitState;
import dev.natsbroker.broker.jetstream.stream.core.MessageTimes;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.jetstream.stream.message.MessageTtl;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.jetstream.stream.read.HeldGet;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves direct gets from the store of a follower, which holds only what is committed. Owned by the lane. */
public final class ReplicaReader implements CommitState {
    private final StreamHost host;
    private final ReadableStore store;
    private final DirectSubscriptions direct;
    private final BooleanSupplier isStoreOpen;
    private final BrokerClock clock;
    private final PublishHeaders headers = new PublishHeaders();

    /** The current configuration while there is no leader, otherwise null. */
    private @Nullable StreamConfig leaderless;

    /** Creates a reader that passes each request to {@code holder}, which decides when the store is current enough to serve it. */
    public ReplicaReader(
            StreamServices services,
            StreamHost host,
            StreamConfig config,
            StreamStore store,
            BooleanSupplier isStoreOpen,
            Consumer<HeldGet> holder) {
        this.host = host;
        this.store = store;
        this.isStoreOpen = isStoreOpen;
        this.clock = services.clock();
        StreamContext context = new StreamContext(services, host, config, store);
        this.direct = new DirectSubscriptions(context, this, receiver -> request -> {
            if (request.hasReply()) {
                holder.accept(new HeldGet(host, receiver, request));
            }
        });
    }

    /** Subscribes to the direct gets of the stream with that name. */
    public void answerFor(String name) {
        direct.answerFor(Set.of(name));
    }

    /** Only a leader removes expired messages. Without one, they are not returned, as {@code current} defines them; null ends that. */
    public void withholdExpired(@Nullable StreamConfig current) {
        leaderless = current;
    }

    @Override
    public void requireServable(StoredMessage message) {
        if (leaderless != null && expiryOf(message, leaderless) <= clock.epochNanos()) {
            throw new MissingMessageException();
        }
    }

    private long expiryOf(StoredMessage message, StreamConfig config) {
        headers.scan(message.buffer(), message.headersOffset(), message.headersLength());
        long ttl = MessageTtl.of(headers);
        long stored = message.timeNanos();
        long maxAge = config.maxAgeNanos();
        return Math.min(
                ttl > 0 && config.allowMsgTtl() ? MessageTtl.deadline(stored, ttl) : Long.MAX_VALUE,
                maxAge > 0 && ttl != MessageTtl.NEVER ? MessageTimes.later(stored, maxAge) : Long.MAX_VALUE);
    }

    /** Makes other servers stop sending requests; {@link #close} must follow. */
    public void withdraw() {
        host.withdraw();
    }

    /** Stops accepting requests. Batches in progress are completed. */
    public void close() {
        direct.answerFor(Set.of());
    }

    @Override
    public boolean isActive() {
        return isStoreOpen.getAsBoolean();
    }

    @Override
    public long committed() {
        return store.lastSequence();
    }

    @Override
    public boolean isCommitted() {
        return true;
    }

    @Override
    public boolean isCommitted(long sequence) {
        return true;
    }

    @Override
    public void whenDurable(Runnable answer, Consumer<ApiError> onFailure) {
        answer.run();
    }
}
