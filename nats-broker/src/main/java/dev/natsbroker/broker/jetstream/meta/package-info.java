/** The meta group: the catalog of a cluster's servers, groups and streams, and the decisions that change it. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.meta;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
