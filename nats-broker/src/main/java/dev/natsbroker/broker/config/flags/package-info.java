/** The flags of the command line, and their syntax. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.config.flags;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
