/**
 * Communication between the JetStream servers of a cluster: remote calls, their encoding, and their clock.
 *
 * <p>Only heartbeats reach a server of an unknown or refused release. Calls and Raft logs use the network through {@code PeerGate}, which
 * {@code PeerReleases} opens for a server once its heartbeat shows a release that may be in the cluster. {@code ReleaseNumber} has the rule.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.peer;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
