/** Message tracing (ADR-41): which messages ask for it, and what a server reports of their way. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.trace;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
