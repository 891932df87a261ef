/** Health of the connections. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.autoconfigure.health;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
