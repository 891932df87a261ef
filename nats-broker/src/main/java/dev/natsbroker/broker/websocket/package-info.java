/** Clients that connect by WebSocket: the HTTP request, and the frames around the bytes of NATS. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.websocket;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
