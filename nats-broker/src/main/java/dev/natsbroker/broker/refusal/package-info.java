/**
 * What the server refuses, drops or fails to do. Each such place describes it as a {@link dev.natsbroker.broker.refusal.Refusal} with a
 * {@link dev.natsbroker.broker.refusal.RefusalCause}, and passes it to {@code ServerLog.refused} instead of writing a line:
 *
 * <pre>{@code log.refused(Level.WARN, RefusalCause.STREAM_FULL.of(text).in(account).ofStream(stream));}</pre>
 *
 * <p>The log of a running broker counts it. Throttled log lines, the meter {@code nats.broker.refusals}, {@code /refusalz} and findings come
 * from those counts.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.refusal;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
