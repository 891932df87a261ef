/**
 * Converts the streams that nats-server has left in the store directory.
 *
 * <p>A takeover writes each stream into a store of its own without a journal ({@code StreamImports}), marks it as taken, and then moves it into
 * place. In a cluster, the members derive one {@code TakeoverPlan} from their reports, and the cluster adopts each converted stream like a restored
 * one ({@code ClusterTakeover}).
 *
 * <p>A live migration ({@code app.migrate}, a jnats client) fills a stream that has the {@code MigrationMark} with {@code MigrationStep}s, which are
 * restore requests with a header. One update puts the stream into service.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.takeover;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
