/** The work that a server does while the JVM records the launcher's cache. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app.training;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
