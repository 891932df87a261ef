/** The server process: a drop-in replacement for the nats-server executable, with Spring Boot's actuator. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.app;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
