/**
 * Streams: validation, storage and acknowledgement of published messages, limits, retention and mirroring.
 *
 * <p>Within a stream, a message passes {@code PublishReceiver}, {@code Ingest}, the store, {@code MessageEffects} and {@code StreamCommit}, which
 * notifies the consumers. One from a producer first passes {@code StampedIngest}. The store calls its {@code ProducerTable} before it logs any new
 * sequence, so no other writer has to know of producers.
 *
 * <p>Consumers are indexed by filter ({@code StreamListeners}), and subjects by the tokens that filters name ({@code TokenIndex}). So neither a
 * message nor a filter has to visit all of the other kind.
 *
 * <p>Purges, rollups, lowered limits, expiry, lost interest and filters over many subjects share {@code IncrementalTasks}, which allows them a fixed
 * number of removals and lookups per batch. The stream keeps accepting messages, and clients always see a state that it could also have had without
 * the interruptions:
 *
 * <ul>
 *   <li>During a purge, the oldest messages are gone, those stored since the request stay, and {@code num_pending} still counts the removed ones. At
 *       its end consumers advance, and the response has the exact count.
 *   <li>During a rollup, later messages are stored and acknowledged. Its own acknowledgement comes at the end.
 *   <li>After a limit or {@code max_age} is lowered, there are more messages than allowed, but fewer with each new one. The response comes at the
 *       end.
 *   <li>When interest is lost, the response to the consumer's deletion or update waits for the removal of up to 100,000 sequences.
 *   <li>While a starting stream expires messages, it has no subscriptions, its consumers deliver nothing, and API requests wait ({@code HeldWork}).
 * </ul>
 *
 * <p>A purge is one journal entry, logged before its first step: after a crash it is completed, or has the state of the last checkpoint.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
