/** The HTTP side of the web console: its files, their security headers, and which pages may open its WebSocket. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.console;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
