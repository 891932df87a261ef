/** Advisories: their records, and the publisher that sends them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.events;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
