/** Header mapping between channels and NATS. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.cloud.stream.headers;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
