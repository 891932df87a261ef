/** Output bindings, which publish the messages of a channel. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.cloud.stream.outbound;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
