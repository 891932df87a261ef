/** The ports for clients, and the settings and the INFO that clients get. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server.clients;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
