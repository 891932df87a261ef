/** Message tracing (ADR-41): detects trace requests, and reports the path of a message through a server. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.trace;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
