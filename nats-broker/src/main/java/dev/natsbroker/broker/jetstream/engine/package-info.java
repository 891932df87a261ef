/**
 * JetStream of one server: lanes, journals, recovery; and what each account has of it: the registries of streams and consumers, limits
 * and usage.
 */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
