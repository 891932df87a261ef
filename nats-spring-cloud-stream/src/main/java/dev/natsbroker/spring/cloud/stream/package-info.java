/** The Spring Cloud Stream binder for NATS. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.cloud.stream;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
