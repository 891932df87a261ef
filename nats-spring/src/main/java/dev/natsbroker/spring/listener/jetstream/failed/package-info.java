/** Finds the failed messages of all instances of a listener, and retries or ends them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.listener.jetstream.failed;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
