/** Configuration of the binder. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.cloud.stream.config;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
