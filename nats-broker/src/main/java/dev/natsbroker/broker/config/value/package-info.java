/** Keys and value types that are common to several configuration blocks, and the collection of their errors. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.config.value;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
