/** Describes an application's listeners, services and streams as an AsyncAPI 3 document. Needs Jackson. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.asyncapi;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
