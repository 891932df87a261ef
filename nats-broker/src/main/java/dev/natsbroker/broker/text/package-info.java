/** Texts in the notation of Go, which NATS's logs, pages and errors have: quoted strings and durations. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.text;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
