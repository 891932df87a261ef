/** Input bindings: listeners whose messages go to a channel. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.cloud.stream.inbound;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
