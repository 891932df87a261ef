/** Encryption at rest: a disk that encrypts every sector, the keys of a store, and its conversion to them. */
@API(status = API.Status.INTERNAL)
@NullMarked
package dev.natsbroker.broker.jetstream.engine.encryption;

import org.apiguardian.api.API;
import org.jspecify.annotations.NullMarked;
