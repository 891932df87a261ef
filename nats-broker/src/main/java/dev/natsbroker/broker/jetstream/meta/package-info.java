/** The meta group: the catalog of a cluster's servers, groups and streams, and the decisions that change it. */
@NullMarked
package dev.natsbroker.broker.jetstream.meta;

import org.jspecify.annotations.NullMarked;
