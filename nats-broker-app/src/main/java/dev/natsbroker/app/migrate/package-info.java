/** The command {@code migrate}, which moves the streams of a running system to this server, as a client of both. A server never loads it. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app.migrate;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
