/** Object stores (ADR-20) as Spring resources. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.object;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
