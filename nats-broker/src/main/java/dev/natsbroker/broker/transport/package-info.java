/** Listeners on Reactor Netty: TCP and TLS, event loops and pipelines. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.transport;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
