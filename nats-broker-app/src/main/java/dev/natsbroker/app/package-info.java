/** The server process: the drop-in for the nats-server executable, with Spring Boot's actuator beside it. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
