/** The language of nats.conf files: text in, a tree of values with their positions out. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.broker.config.conf;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
