/** The way out to a peer, be it a client or another server: what is staged for it, what waits for its socket, and what happens when it does not read. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.link;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
