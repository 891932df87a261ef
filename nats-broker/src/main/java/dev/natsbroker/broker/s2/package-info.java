/** S2, the extension of Snappy with which nats-server compresses links, stores and archives. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.s2;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
