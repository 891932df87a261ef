/** The bytes between jnats and its socket: the filters in both directions, and the reply subjects of publishes. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.client.wire;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
