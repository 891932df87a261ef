/** The store directory as a whole: its layout, its lock, its size, and what a start reports of it. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine.disk;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
