/** Forwards the log output of libraries to the broker's log. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app.logging;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
