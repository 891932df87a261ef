/** Declarative streams, consumers and buckets, provisioned at application startup. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.topology;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
