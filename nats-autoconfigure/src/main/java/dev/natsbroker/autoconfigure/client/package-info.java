/** Auto-configuration of the client: connections, templates and listeners. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.autoconfigure.client;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
