/** Spring's cache abstraction on a key-value bucket. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.cache;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
