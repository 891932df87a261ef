/** The JetStream engine of one server: lanes, journals and recovery, and each account's registries of streams and consumers, limits and usage. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
