/** Counts what the server refuses, and throttles the log lines about it. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.monitoring.refusals;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
