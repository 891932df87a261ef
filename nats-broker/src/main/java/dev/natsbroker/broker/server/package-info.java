/** Opens the services of a broker, and takes them through start, reload, lame duck mode and stop. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
