/** Keys and single values as several blocks of the configuration have them, and what is wrong with them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.config.value;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
