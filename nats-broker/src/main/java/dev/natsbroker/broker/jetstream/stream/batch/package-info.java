/** Messages that are published in batches (ADR-50). */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream.batch;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
