/** Test slice for the NATS part of a Spring Boot application. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.test.autoconfigure;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
