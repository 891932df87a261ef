/** The options of the broker as immutable records, and the sources that fill them: file, command line and code. */
@API(status = API.Status.STABLE)
@NullMarked
package dev.natsbroker.broker.config;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
