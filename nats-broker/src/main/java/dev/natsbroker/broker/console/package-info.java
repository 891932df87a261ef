/** The server's side of the web console: its files, which pages may open its WebSocket, the history of its charts, and the relay of its requests. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.console;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
