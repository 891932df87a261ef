/**
 * One server's part in a JetStream cluster: it discovers the other servers, stores the streams that the catalog assigns to it, and serves
 * those that it leads.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.cluster;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
