/** What a cluster must not do while it has servers of older releases. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.peer.legacy;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
