/** Message tracing (ADR-41): which messages ask for it, and what a server reports of their way. */
@NullMarked
package dev.natsbroker.broker.trace;

import org.jspecify.annotations.NullMarked;
