/** Reads the blocks of {@code nats.conf} into options, one class for each block. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.config.reader;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
