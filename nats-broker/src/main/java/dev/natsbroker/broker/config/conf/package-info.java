/** The nats.conf parser, which turns text into a tree of values with their positions. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.config.conf;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
