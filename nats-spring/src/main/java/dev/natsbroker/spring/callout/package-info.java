/** Auth callout services (ADR-26), which authenticate and authorize clients on behalf of the server. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.callout;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
