/** Conversion between objects and message payloads. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.spring.support.converter;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
