/** Go's notations as used in NATS logs, monitoring pages and errors: quoted strings, durations and addresses. Also text and host names from the operating system. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.text;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
