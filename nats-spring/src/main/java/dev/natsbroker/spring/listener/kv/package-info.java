/** Containers that watch buckets. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.listener.kv;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
