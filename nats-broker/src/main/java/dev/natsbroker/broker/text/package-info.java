/** Go's notations as used in NATS logs, monitoring pages and errors: quoted strings and durations. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.text;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
