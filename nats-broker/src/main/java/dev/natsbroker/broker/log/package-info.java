/** Log destinations in nats-server's formats: standard error, a file, a syslog server. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.log;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
