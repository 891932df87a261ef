/** Finds the value or the failure in what a listener returns. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.spring.result;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
