/** Spring application events for connections and listeners. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.event;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
