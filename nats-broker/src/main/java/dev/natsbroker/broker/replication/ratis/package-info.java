/**
 * Consensus by Apache Ratis, which decides on votes, terms, matching logs, commits and changes of members. Around it stand a transport over the
 * peer network, the files of {@code replication.log} in place of its own, and the timers.
 *
 * <p>A {@code Replica} lasts from open to close. It has one {@code Engine} at a time, and starts another after a failure or a copied checkpoint.
 * Nearly everything belongs to the replica's {@code Worker}; another thread waits for the device, so that a slow disk delays no heartbeat.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.replication.ratis;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
