/** The monitoring port: its HTTP server, what it shows of a broker, and what its pages have in common. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.monitoring;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
