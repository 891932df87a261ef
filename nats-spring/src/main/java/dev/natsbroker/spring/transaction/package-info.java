/** Publishing and consuming as part of a Spring transaction. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.transaction;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
