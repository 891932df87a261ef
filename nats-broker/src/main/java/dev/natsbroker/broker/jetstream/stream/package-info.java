/** Streams: what is published is checked, stored, limited, retained, mirrored and answered here. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.stream;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
