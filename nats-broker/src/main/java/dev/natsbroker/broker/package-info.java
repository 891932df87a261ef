/** The broker: builder, life cycle and the wiring of all parts. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.broker;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
