/** Spring Session on key-value buckets. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.session;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
