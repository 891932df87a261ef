/** Configuration properties of the binder and its bindings. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.cloud.stream.properties;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
