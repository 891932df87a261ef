/**
 * The clock, timers and log interface: the process-level services that all components need.
 *
 * <p>A duration that must survive a restart begins at a stored date. When the clock is stepped, that date is shifted with it ({@code PendingClock}),
 * or the stream records the step ({@code MessageTimes}). A date in the future counts as now, and does not delay later messages. In a cluster, the
 * wall clock of JetStream is an {@code AgreedClock}, which {@code PeerClocks} keeps at the time of the majority.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.runtime;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
