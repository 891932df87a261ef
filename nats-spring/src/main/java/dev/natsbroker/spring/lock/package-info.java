/** Distributed locks with leases and fencing tokens, on a key-value bucket. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.lock;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
