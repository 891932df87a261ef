/** Translates what older releases have stored for streams and consumers. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine.legacy;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
