/** WebSocket connections: the HTTP upgrade, and the framing of the NATS byte stream. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.websocket;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
