/** The monitoring port: its HTTP server, the views of a broker, and the types that its pages share. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.monitoring;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
