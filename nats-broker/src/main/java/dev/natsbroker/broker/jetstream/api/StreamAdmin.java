package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.cluster.ClusterMember;
import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.limits.AccountStreams;
import dev.natsbroker.broker.jetstream.info.StreamAlternate;
import dev.natsbroker.broker.jetstream.info.StreamInfo;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamConfigRequest;
import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.jetstream.rules.SilenceRequest;
import dev.natsbroker.broker.message.LeafOrigin;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which streams exist: this server alone ({@link LocalStreamAdmin}), or the meta group of its cluster ({@link ClusterStreamAdmin}). The
 * handlers of the API know no other difference between the two.
 *
 * <p>Called on the control lane. The futures complete on any lane, once the change is durable. An info is the JSON of a stream info, because in a
 * cluster it comes from the stream's leader.
 */
interface StreamAdmin {

    /**
     * The result of a create request.
     *
     * @param info its info
     * @param didCreate what the response says in {@code did_create}
     */
    record Created(String info, boolean didCreate) {}

    /**
     * The streams at one point in time.
     *
     * @param streams those that exist
     * @param infos gets the infos of a page of them
     */
    record Listing(List<StreamConfig> streams, Function<ListPage<StreamConfig>, CompletableFuture<Infos>> infos) {}

    /**
     * A page of the stream list.
     *
     * @param infos of the streams that could be shown
     * @param missing the names of those that did not respond
     * @param offline why streams are not served, by name
     */
    record Infos(List<String> infos, Collection<String> missing, Map<String, String> offline) {}

    /**
     * A restore that was admitted.
     *
     * @param config the configuration to restore, with its defaults
     * @param adoption makes the restored stream one of the account's streams
     * @param placement moves it to its servers; gets its local info, and returns that for the client
     */
    record Restore(
            StreamConfig config,
            Function<StreamEntry, CompletableFuture<?>> adoption,
            Function<StreamInfo, CompletableFuture<String>> placement) {}

    /** The cluster of the client that requests a stream; empty on a standalone server. Fails with 10008 if it is unknown. */
    default CompletableFuture<String> clusterOfClient(ApiRequest request, StreamConfig config) {
        return CompletableFuture.completedFuture("");
    }

    /** Creates a stream, in {@code cluster} if it fits there, or finds one with the same configuration. */
    CompletableFuture<Created> create(
            JetStreamAccount account, StreamConfigRequest request, String cluster, @Nullable LeafOrigin leaf);

    /** Updates a stream, unless it has another {@link Revision} than an expected one; returns its info. */
    CompletableFuture<String> update(
            JetStreamAccount account, StreamConfigRequest request, String name, @Nullable String expectedRevision);

    /** Applies a silence to the current configuration of a stream. */
    CompletableFuture<?> silence(JetStreamAccount account, String name, SilenceRequest silence);

    /** Deletes a stream with its consumers. */
    CompletableFuture<?> delete(JetStreamAccount account, String name);

    /** Starts to delete all streams of an account. */
    CompletableFuture<?> deleteAll(String account);

    /** Checks a stream that is about to be restored on this server. */
    Restore admitRestore(JetStreamAccount account, StreamConfig requested, String cluster, @Nullable LeafOrigin leaf);

    /** Completes when the clients of other clusters can reach the subscriptions that this server has now. */
    default CompletableFuture<?> awaitGatewayInterest() {
        return CompletableFuture.completedFuture(null);
    }

    /** The streams of an account, including those whose creation is not durable yet. */
    AccountStreams streams(JetStreamAccount account);

    /** Lists these streams of an account, once the changes that are pending now are durable. */
    CompletableFuture<Listing> list(JetStreamAccount account, List<StreamConfig> streams);

    /** The usage of an account's streams and consumers. */
    List<Usage> usage(JetStreamAccount account);

    /** The streams in other clusters that have the same messages. */
    List<StreamAlternate> alternates(StreamKey stream);

    /** Completes when a quorum has confirmed, after this call, that this server leads the stream. */
    CompletableFuture<?> confirmLeadership(StreamKey stream);

    /** Whether this server still leads the stream. */
    boolean leads(StreamKey stream);

    /** This server as a member of its cluster; a standalone server rejects the request that needs it. */
    ClusterMember member();

    /** See {@link dev.natsbroker.broker.jetstream.redrive.DeadLetterOrigins#offer}. */
    CompletableFuture<List<RedriveOutcome>> offer(JetStreamAccount account, String stream, List<RedriveOffer> offers);

    /** Fails if the servers of a stream may hold no further replicated consumer. */
    default void requirePlaceForReplicatedConsumer(JetStreamAccount account, String stream) {}
}
