/** The services for operators: the system account and the monitoring port. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.server.admin;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
