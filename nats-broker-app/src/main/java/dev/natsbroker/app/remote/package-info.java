/** How commands connect to running servers. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app.remote;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
